#pragma once
// A record of how much of a log is known to be synced (internal to storage/records).
//
// A log alone cannot tell a write that a power cut has torn from one that the disk has damaged since. A mark is
// written after each sync and is not synced itself. So it can lag behind its log, but it is never ahead.
#include "storage/support/file.hpp"

#include <optional>

namespace weir::records {

struct sync_position {
  std::uint64_t file = 0; ///< the number of the log's file
  std::uint64_t end = 0;  ///< a size or a revision
};

/// Several marks can share a file. Use each from one thread at a time.
class sync_mark {
public:
  explicit sync_mark(std::filesystem::path path, unsigned slot = 0) : path_{std::move(path)}, slot_{slot} {}

  /// Nothing if the mark is missing or damaged.
  std::optional<sync_position> read() const;
  /// Ignores errors, after which the mark lags.
  void write(sync_position position);

private:
  std::filesystem::path path_;
  unsigned slot_;
  file_descriptor file_;
};

/// The mark of a record store's journal. It has the newest revision that was acknowledged.
inline std::filesystem::path acknowledged_mark(const std::filesystem::path& records) {
  return records / "acknowledged";
}

} // namespace weir::records
