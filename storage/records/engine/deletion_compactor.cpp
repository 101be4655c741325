#include "storage/records/engine/deletion_compactor.hpp"

#include "storage/records/format/layout.hpp"

namespace weir::records {

bool deletion_compactor::is_due() const {
  constexpr std::size_t min_deletions = 5000, max_rewritten_bytes_per_deletion = 400;
  const auto tables = deletions_ < min_deletions ? nullptr : target_.current();
  if (!tables)
    return false;
  const leveldb::Range all{slice(layout::ends[0]), slice(layout::ends[1])};
  std::uint64_t size = 0;
  tables->db().GetApproximateSizes(&all, 1, &size);
  return size <= deletions_ * max_rewritten_bytes_per_deletion;
}

status deletion_compactor::compact() {
  deletions_ = 0;
  if (const auto tables = target_.current())
    tables->flush();
  // LevelDB rewrites a table of its last level only if a newer one overlaps it.
  leveldb::WriteBatch overlap;
  for (const auto end : layout::ends)
    overlap.Delete(slice(end));
  std::unique_lock lock{writing_};
  WEIR_TRY(const auto tables, target_.writable());
  WEIR_CHECK(target_.write(*tables, overlap, false));
  lock.unlock();
  tables->db().CompactRange(nullptr, nullptr);
  return {};
}

void deletion_compactor::add(std::size_t deletions) {
  deletions_ += deletions;
  const bool is_running = running_.valid() && running_.wait_for(std::chrono::seconds{0}) != std::future_status::ready;
  if (deletions != 0 && !is_running && is_due())
    running_ = std::async(std::launch::async, [this] {
      while (compact() && is_due()) { // the next write reports a failure
      }
    });
}

} // namespace weir::records
