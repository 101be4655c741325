#include "node/operations/collections/folder_usage.hpp"

#include "storage/records/version_tables.hpp"

#include <algorithm>
#include <deque>

namespace weir::api {

namespace folder_usages {

constexpr std::size_t max_listed = 1000, paths_per_read = 512;

void add_to(path_usage& sum, const path_usage& part) {
  sum.files += part.files;
  sum.size += part.size;
  sum.old_versions += part.old_versions;
  sum.old_size += part.old_size;
}

bool is_larger(const path_usage& a, const path_usage& b) {
  const auto first = a.size + a.old_size, second = b.size + b.old_size;
  return first != second ? first > second : a.path < b.path;
}

bool stands_for_folder(const collection_entry& entry) {
  return entry.size == 0 && entry.path.ends_with('/');
}

/// Takes the files in the order of their paths, in which those of one subfolder are neighbours.
class usage_ranking {
public:
  usage_ranking(std::string prefix, std::size_t limit) : prefix_{std::move(prefix)}, limit_{limit} {}

  void add(const path_usage& file) {
    add_to(found_.total, file);
    rank(found_.files, file);
    const auto slash = file.path.find('/', prefix_.size());
    if (slash == std::string::npos)
      return;
    if (const auto folder = std::string_view{file.path}.substr(0, slash + 1); folder != folder_.path)
      rank(found_.folders, std::exchange(folder_, {std::string{folder}}));
    add_to(folder_, file);
  }

  folder_usage finish() && {
    rank(found_.folders, folder_);
    return std::move(found_);
  }

private:
  void rank(std::vector<path_usage>& largest, const path_usage& next) const {
    if (next.path.empty() || (largest.size() == limit_ && !is_larger(next, largest.back())))
      return;
    largest.insert(std::ranges::upper_bound(largest, next, is_larger), next);
    largest.resize(std::min(largest.size(), limit_));
  }

  std::string prefix_;
  std::size_t limit_;
  folder_usage found_;
  path_usage folder_;
};

/// The totals of each path's old versions, in the order of the paths. A seek for each file would be far slower.
class old_version_reader {
public:
  old_version_reader(const records::reader& state, std::string prefix) : state_{state}, range_{std::move(prefix), {}} {}

  /// Ranks the paths before `file` that have only old versions, and adds its own to it. Null ranks all that are left.
  status advance_to(path_usage* file, usage_ranking& ranking) {
    for (;; paths_.pop_front()) {
      if (paths_.empty() && has_more_)
        WEIR_CHECK(read_more());
      if (paths_.empty() || (file != nullptr && paths_.front().path > file->path))
        return {};
      if (file != nullptr && paths_.front().path == file->path)
        add_to(*file, paths_.front());
      else
        ranking.add(paths_.front());
    }
  }

private:
  status read_more() {
    has_more_ = false;
    collection_id id;
    const auto take = [&](const stored<entry_version>& row) {
      const auto& entry = row.value.entry;
      if (row.value.delete_marker || stands_for_folder(entry))
        return true;
      if (paths_.empty() || paths_.back().path != entry.path) {
        has_more_ = paths_.size() == paths_per_read;
        if (has_more_) {
          id = entry.collection;
          return false;
        }
        paths_.push_back({entry.path});
      }
      ++paths_.back().old_versions;
      paths_.back().old_size += entry.size;
      return true;
    };
    WEIR_CHECK(state_.each<entry_version>(take, range_));
    if (has_more_)
      range_.after = records::encode_prefix(id, paths_.back().path, std::uint64_t{UINT64_MAX});
    return {};
  }

  const records::reader& state_;
  records::scan_range range_;
  std::deque<path_usage> paths_;
  bool has_more_ = true;
};

status rank_file(const records::reader& state, const collection_id& id, const std::string& path,
                 usage_ranking& ranking) {
  WEIR_TRY(const auto entry, state.find<collection_entry>({id, path}));
  path_usage file{path, entry ? 1U : 0U, entry ? entry->value.size : 0};
  WEIR_CHECK(old_version_reader(state, records::encode_prefix(id, path)).advance_to(&file, ranking));
  if (file.files + file.old_versions > 0)
    ranking.add(file);
  return {};
}

/// `keys` is a prefix of the keys of both tables.
status rank_files(const records::reader& state, const std::string& keys, usage_ranking& ranking) {
  old_version_reader old{state, keys};
  status outcome;
  const auto take = [&](stored<collection_entry> row) {
    if (stands_for_folder(row.value))
      return true;
    path_usage file{std::move(row.value.path), 1, row.value.size};
    outcome = old.advance_to(&file, ranking);
    ranking.add(file);
    return outcome.ok();
  };
  WEIR_CHECK(state.each<collection_entry>(take, {keys, {}}));
  return outcome ? old.advance_to(nullptr, ranking) : outcome;
}

result<folder_usage> read(const records::reader& state, const collection_id& id, const folder_usage_request& q) {
  const auto prefix = collections::as_folder(q.path);
  usage_ranking ranking{prefix, q.limit};
  if (prefix != q.path) // it may be a file, or have been one
    WEIR_CHECK(rank_file(state, id, q.path, ranking));
  WEIR_CHECK(rank_files(state, records::encode_prefix(id) + prefix, ranking));
  auto found = std::move(ranking).finish();
  found.total.path = q.path;
  return found;
}

} // namespace folder_usages

void path_usage::describe(schema::builder& f) {
  f.named("PathUsage");
  f("path", path, "That of a subfolder ends with a slash.");
  f("files", files, "The number of current files.");
  f("size", size);
  f("oldVersions", old_versions, "The number of old versions, also of deleted files.");
  f("oldVersionsSize", old_size);
}

void folder_usage::describe(schema::builder& f) {
  f.named("FolderUsage");
  f("total", total);
  f("folders", folders, "The largest direct subfolders, by their files and old versions together.");
  f("files", files, "The largest files at any depth, likewise.");
}

void folder_usage_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The folder or file. The default is the whole collection.");
  f("limit", limit, "The number of folders and of files to list. The default is 10.")
      .range(1, folder_usages::max_listed);
}

task<folder_usage> get_folder_usage(const context& c, const folder_usage_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto parent, find_collection(c.who, *state, q.id));
  return c.run_blocking(pool_lane::read, [state, id = parent.id, q] { return folder_usages::read(*state, id, q); });
}

} // namespace weir::api
