#pragma once
// A file that is there under its name as a whole and durably, or not at all
// (internal to storage/blocks): packs of the store's own, lists of references.
// Written to NAME.tmp as a `stream_file`, so that the disk works while the next
// bytes are made; what is not finished is deleted. Memory: as much as was
// appended, 12 MiB at most. For one thread at a time.
#include "storage/support/stream_file.hpp"

namespace weir {

class new_file {
public:
  /// `file` is the name that it gets.
  static result<new_file> create(std::filesystem::path file);
  new_file(new_file&& other) noexcept = default;
  new_file& operator=(new_file&&) = delete;
  ~new_file();

  /// errc::disk_full, errc::io: of these bytes, or of earlier ones.
  status append(bytes_view data);
  /// What was appended so far.
  std::uint64_t size() const { return size_; }
  /// Durable, under its name. Nothing can be appended after it.
  status finish();
  const std::filesystem::path& file() const { return file_; }

private:
  explicit new_file(std::filesystem::path file) : file_{std::move(file)}, unfinished_{file_.string() + ".tmp"} {}

  std::filesystem::path file_, unfinished_;
  std::unique_ptr<stream_file> out_; ///< null: it is finished, or has moved
  std::uint64_t size_ = 0;
};

} // namespace weir
