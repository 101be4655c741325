#pragma once
// Lines that are appended once and read back by range. Beyond 1 MiB they go to a file without a name.
#include "storage/support/file.hpp"

#include <functional>

namespace weir {

class line_spool {
public:
  /// The file has this path only while it is being opened.
  explicit line_spool(std::filesystem::path path) : path_{std::move(path)} {}

  std::uint64_t size() const { return file_size_ + tail_.size(); }
  /// `line` ends with a line feed.
  status append(std::string_view line);
  /// Visits the lines between two earlier values of `size`, each with its line feed.
  status each_line(std::uint64_t begin, std::uint64_t end, const std::function<status(std::string_view)>& visit) const;

private:
  std::filesystem::path path_;
  file_descriptor file_;
  std::uint64_t file_size_ = 0;
  std::string tail_; ///< the lines after those in the file
};

} // namespace weir
