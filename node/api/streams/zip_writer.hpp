#pragma once
// The records of a zip archive that is sent while it is written (APPNOTE.TXT 6.3.10). Files are not compressed, their
// checksums follow their bytes, and ZIP64 is used only where a size or a count needs it.
#include "storage/export/tar.hpp"

namespace weir::api {

class zip_writer {
public:
  /// The directory is kept in memory until the end. An entry takes about 55 bytes and its path.
  static constexpr std::size_t max_directory = 64 << 20, max_path = 0xffff;

  /// A file's bytes and `end_file` must follow. A folder and a link are complete.
  void begin(bytes& to, tar_entry entry);
  /// Counts bytes of the file, which the caller sends.
  void count(bytes_view data);
  void end_file(bytes& to);
  void finish(bytes& to);
  bool is_too_large() const { return directory_.size() > max_directory || has_long_path_; }

private:
  /// The fields that the header of a file and its record in the directory have in common, up to the time.
  void add_common_fields(bytes& to, bool is_wide) const;

  tar_entry entry_;
  std::uint32_t crc_ = 0;
  std::uint64_t offset_ = 0, entry_offset_ = 0, entries_ = 0;
  bytes directory_;
  bool has_long_path_ = false;
};

} // namespace weir::api
