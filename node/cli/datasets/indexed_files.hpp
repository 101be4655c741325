#pragma once
// The files of a data set, listed from the blocks of its index instead of by a node.
#include "node/cli/datasets/dataset_files.hpp"
#include "storage/datasets/index_reader.hpp"

namespace weir::cli {

class indexed_files : public dataset_files {
public:
  result<dataset_file> find(const std::string& path) override {
    WEIR_TRY(const auto entry, index().find(path));
    return file_from(entry);
  }

  status list(const std::string& folder, bool recursive, const visitor& visit) override {
    WEIR_TRY(const auto top, index().find(folder));
    status visited;
    WEIR_CHECK(index().list(top, {}, recursive, [&](const datasets::index_entry& entry) {
      visited = visit(file_from(entry));
      return visited.ok();
    }));
    return visited;
  }

  result<std::vector<file_part>> parts_of(const std::string& path) override {
    WEIR_TRY(const auto sources, sources_of(path));
    std::vector<file_part> parts;
    parts.reserve(sources.size());
    for (const auto& source : sources)
      parts.push_back({source.length, source.node.text()});
    return parts;
  }

  /// The parts of a file, or the CARs of a folder.
  result<std::vector<datasets::index_source>> sources_of(const std::string& path) {
    WEIR_TRY(const auto entry, index().find(path));
    return index().sources(entry);
  }

private:
  virtual datasets::index_reader index() = 0;

  static dataset_file file_from(const datasets::index_entry& entry) {
    constexpr const char* types[] = {"file", "dir", "symlink"};
    return {entry.path, types[static_cast<std::size_t>(entry.kind)], entry.size, entry.target, entry.attributes};
  }
};

} // namespace weir::cli
