#include "node/cli/datasets/extract_dataset.hpp"

#include "adapters/json/writer.hpp"
#include "node/cli/datasets/indexed_files.hpp"
#include "storage/unixfs/file_reader.hpp"
#include "storage/unixfs/tree_reader.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::cli {

namespace dataset_extraction {

/// The blocks of local CARs, for several threads.
class shared_blocks : public block_source {
public:
  explicit shared_blocks(block_source& blocks) : blocks_{blocks} {}
  datasets::index_cache cache;

private:
  status read(const cid& id, bytes& out) override {
    const std::lock_guard lock{mutex_};
    return blocks_.get(id, out);
  }

  block_source& blocks_;
  std::mutex mutex_;
};

class files_in_cars : public indexed_files {
public:
  files_in_cars(shared_blocks& blocks, cid root) : blocks_{blocks}, root_{std::move(root)} {}

  std::unique_ptr<dataset_files> clone() const override { return std::make_unique<files_in_cars>(blocks_, root_); }

  status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) override {
    WEIR_TRY(const auto parts, sources_of(path));
    for (const auto& part : parts) {
      const auto from = std::max(offset, part.offset), to = std::min(offset + length, part.offset + part.length);
      if (from >= to)
        continue;
      status written;
      auto left = to - from;
      const auto copied = unixfs::read_file(blocks_, part.node, from - part.offset, left, [&](bytes_view data) {
        left -= data.size();
        return written = sink(data);
      });
      if (!written)
        return written.error();
      if (!copied || left > 0)
        return fail(errc::not_found, "The CAR " + part.car.text() + " is missing or damaged.");
    }
    return {};
  }

private:
  datasets::index_reader index() override { return {blocks_, blocks_.cache, root_}; }

  shared_blocks& blocks_;
  cid root_;
};

/// Returns the first or the last file below `root` in the order of a scan. Its name is its path.
std::optional<unixfs::directory_link> outermost_file(block_source& blocks, const cid& root, bool last) {
  unixfs::tree_reader tree{blocks};
  unixfs::directory_link at{"", root};
  for (std::size_t depth = 0; depth <= datasets::max_path_depth; ++depth) {
    const auto info = tree.stat(at.id);
    if (!info || info->kind != unixfs::node_kind::directory)
      return info && depth > 0 && info->kind == unixfs::node_kind::file ? std::optional{at} : std::nullopt;
    std::optional<unixfs::directory_link> edge;
    const auto listed = tree.list(at.id, [&](const unixfs::directory_link& link) {
      if (!edge || (link.name > edge->name) == last)
        edge = link;
      return status{};
    });
    if (!listed || !edge)
      break;
    at = {datasets::join_path(at.name, edge->name), edge->id};
  }
  return std::nullopt;
}

/// A split file ends one CAR and begins the next.
void warn_of_split_files(context& c, block_source& blocks, const std::vector<cid>& roots) {
  std::map<std::string, std::set<cid>> beginnings;
  for (const auto& root : roots)
    if (const auto first = outermost_file(blocks, root, false))
      beginnings[first->name].insert(root);
  for (const auto& root : roots) {
    const auto last = outermost_file(blocks, root, true);
    if (const auto found = last ? beginnings.find(last->name) : beginnings.end();
        found != beginnings.end() && found->second.size() > found->second.count(root)) {
      c.note(printable(last->name)
             + " is in several CARs. If they belong to a data set, each has only a part of it, "
               "and joining the parts needs all of them and the CARs of the index.");
      beginnings.erase(found);
    }
  }
}

} // namespace dataset_extraction

int extract_datasets(context& c, opened_cars& cars, std::vector<cid>& roots, const std::filesystem::path& out,
                     output_sync& disks) {
  dataset_extraction::shared_blocks blocks{*cars.blocks};
  const std::set<cid> present{roots.begin(), roots.end()};
  std::set<cid> extracted;
  int exit_status = 0;
  for (const auto& root : roots) {
    dataset_extraction::files_in_cars files{blocks, root};
    const auto listed = files.sources_of("").value_or({});
    if (std::ranges::none_of(listed, [&present](const auto& source) { return present.contains(source.car); }))
      continue;
    const auto folder = out / root.text();
    written_dataset written;
    if (const auto outcome = write_dataset(c, files, folder, disks, written); !outcome)
      exit_status = std::max(exit_status, c.fail(outcome.error()));
    else
      for (const auto& source : listed)
        extracted.insert(source.car);
    json::writer w;
    w.begin_object().member("root", root.text()).member("path", folder.string());
    w.member("files", written.files).member("bytes", written.bytes).end_object();
    c.json() ? c.object(w.take()) : c.line(root.text() + "  " + folder.string());
  }
  std::erase_if(roots, [&extracted](const cid& root) { return extracted.contains(root); });
  if (roots.size() > 1)
    dataset_extraction::warn_of_split_files(c, blocks, roots);
  return exit_status;
}

} // namespace weir::cli
