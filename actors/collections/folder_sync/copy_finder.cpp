#include "actors/collections/folder_sync/copy_finder.hpp"

#include "storage/unixfs/cid_hasher.hpp"

#include <algorithm>

namespace weir::folder_sync {

namespace {

/// A prime, so that round sizes do not collide.
constexpr std::size_t size_filter_bits = 16'777'213;

/// The stored paths for some equal files. Each file gets another one if there are enough, because a content can be at
/// only so many paths.
struct copy_sources {
  std::size_t wanted = 0, taken = 0;
  std::vector<std::string> paths;
};

} // namespace

result<bool> copy_finder::may_have_size(std::uint64_t size) {
  if (sizes_.empty()) {
    sizes_.resize(size_filter_bits);
    buzhash_sizes_.resize(size_filter_bits);
    WEIR_CHECK(stored_.each_file([this](const listed_file& file) {
      sizes_[file.size % size_filter_bits] = true;
      if (file.chunker == unixfs::buzhash_name)
        buzhash_sizes_[file.size % size_filter_bits] = true;
    }));
  }
  return static_cast<bool>(sizes_[size % size_filter_bits]);
}

/// Sets the file's CID for the chunker of the stored files with its size. The upload reports an error of the file.
void copy_finder::hash_like_stored(planned_file& f) const {
  const auto chunker = buzhash_sizes_[f.size % size_filter_bits] ? unixfs::buzhash_name : std::string_view{};
  if (!f.cid.empty() && f.chunker == chunker)
    return;
  f.chunker = chunker;
  f.cid = cid_of(f, [this] { return observer_.is_cancelled(); }).value_or({});
}

status copy_finder::find_copies(sync_plan& plan, bool keeps_versions) {
  // A moved file keeps its time, so a source with the same time is preferred. An empty time stands for any.
  std::map<std::pair<std::string_view, std::string_view>, copy_sources> by_cid_and_time;
  std::vector<planned_file*> candidates;
  for (auto& f : plan.files) {
    const bool is_eligible = f.kind == file_kind::file && f.size > 0 && !f.displaces && !f.needs_upload;
    WEIR_TRY(const bool may_be_stored, is_eligible ? may_have_size(f.size) : false);
    if (may_be_stored)
      hash_like_stored(f);
    if (!may_be_stored || f.cid.empty())
      continue;
    candidates.push_back(&f);
    ++by_cid_and_time[{f.cid, f.mtime}].wanted;
    ++by_cid_and_time[{f.cid, {}}].wanted;
  }
  if (candidates.empty())
    return {};
  WEIR_CHECK(stored_.each_file([&by_cid_and_time](const listed_file& file) {
    for (const auto time : {file.mtime, std::string_view{}})
      if (const auto found = by_cid_and_time.find({file.cid, time});
          found != by_cid_and_time.end() && found->second.paths.size() < found->second.wanted)
        found->second.paths.emplace_back(file.path);
  }));
  for (auto* f : candidates) {
    auto& same_time = by_cid_and_time[{f->cid, f->mtime}];
    auto& sources = same_time.paths.empty() ? by_cid_and_time[{f->cid, {}}] : same_time;
    if (sources.paths.empty())
      continue;
    const auto& path = sources.paths[sources.taken++ % sources.paths.size()];
    WEIR_TRY(const auto source, stored_.find(path));
    if (!source || source->is_lost || source->is_link || source->cid != f->cid || path == f->path)
      continue;
    f->source = path;
    f->source_etag = source->etag;
    if (keeps_versions) // another copy may replace the source first, as when two files swap their names
      f->source_version = source->version;
  }
  std::ranges::copy_if(plan.files, std::back_inserter(plan.copies), &planned_file::is_copy);
  std::erase_if(plan.files, std::mem_fn(&planned_file::is_copy));
  return {};
}

} // namespace weir::folder_sync
