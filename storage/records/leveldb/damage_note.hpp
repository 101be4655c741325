#pragma once
// Known damage to a database or the journal. It is kept in the file DAMAGED of that folder, so that the next start
// repairs it.
#include "storage/records/store.hpp"

#include <atomic>
#include <mutex>

namespace weir::records {

/// Thread-safe. On a disk that refuses writes, the note lasts as long as this object.
class damage_note {
public:
  static constexpr const char* file_name = "DAMAGED";

  /// Reads the folder's note, if it has one.
  explicit damage_note(const std::filesystem::path& folder);

  std::optional<damage> get() const;
  /// Keeps an earlier note.
  void set(const damage& found);
  void clear();

private:
  const std::filesystem::path path_;
  std::atomic<bool> is_set_{false};
  mutable std::mutex lock_;
  damage found_;
};

/// Whether damage concerns the local tables.
inline bool is_local_damage(const damage& found) {
  return found.where.starts_with("local ");
}

/// errc::corrupt while damage to the shared records or the local tables is known. Until a check has passed or a
/// repair has worked, the absence of a row is no reason to delete anything.
status check_no_known_damage(const record_store& store);

} // namespace weir::records
