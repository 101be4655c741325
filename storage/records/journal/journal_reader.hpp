#pragma once
// The entries of one file of the journal, in order (internal to storage/records).
#include "storage/records/format/journal_entry.hpp"
#include "storage/support/file.hpp"

namespace weir::records {

/// Like `read_at`, but a sector that the disk cannot read is returned as zeros, so that it counts as damage.
result<std::size_t> read_journal_bytes(int file, std::span<std::uint8_t> into, std::uint64_t offset,
                                       const std::filesystem::path& path);
/// The same for a whole file.
result<std::string> read_journal_file(const std::filesystem::path& path);

class journal_reader {
public:
  /// From `offset` on, where an entry begins. `last`: the revision before it.
  journal_reader(file_descriptor file, std::filesystem::path path, std::uint64_t offset, revision last)
      : file_{std::move(file)}, path_{std::move(path)}, begin_{offset}, last_{last} {}

  /// The next whole entry, valid until the next call: what is damaged before it
  /// is passed over, so its revision need not be the next one. Nothing at the end.
  result<std::optional<journal_entry>> next();
  /// Behind the last entry that was given.
  std::uint64_t offset() const { return begin_ + at_; }

private:
  static constexpr std::size_t step = 256u << 10;

  std::string_view ahead() const { return std::string_view{buffer_}.substr(at_); }
  /// At least so much is ahead, if the file has it.
  status fill(std::size_t wanted);

  file_descriptor file_;
  std::filesystem::path path_;
  std::string buffer_;
  std::uint64_t begin_; ///< of the buffer, in the file
  std::size_t at_ = 0;  ///< in the buffer
  revision last_;
};

} // namespace weir::records
