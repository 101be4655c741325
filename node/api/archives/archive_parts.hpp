#pragma once
// Writes a file or a folder of a content, a collection or a data set into a tar archive.
#include "node/api/streams/tar_output.hpp"

namespace weir::api {

struct archive_part {
  enum class kind : std::uint8_t { content, collection, dataset } source = kind::content;
  std::string id;
  std::string path{};             ///< in the source; empty for all of it
  std::optional<unix_ms> as_of{}; ///< of a collection
  std::string shown{};            ///< its path in the archive
};

/// Checks that the caller may read the part and that it exists. Returns the name of its source.
task<std::string> check_part(const http_call& c, archive_part part);

/// `out` must outlive the task.
task<nothing> write_part(tar_output& out, archive_part part);

/// Applies `safe_tar_name` to each segment.
std::string safe_tar_path(std::string_view path);

} // namespace weir::api
