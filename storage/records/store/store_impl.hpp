#pragma once
// What the parts of `record_store` share (internal to storage/records).
//
// Two databases and the journal. The records are a database without a log: what
// they lose when the process dies is written again from the journal at the next
// start, from their own `head` on. So they only ever have what is committed, and
// a transaction is written to the disk and synced once. Local tables have
// nothing to do with the journal and keep a log of their own.
#include "storage/records/engine/cleaning.hpp"
#include "storage/records/engine/database.hpp"
#include "storage/records/engine/deletion_compactor.hpp"
#include "storage/records/groups/usage.hpp"
#include "storage/records/journal/journal.hpp"

#include <atomic>
#include <mutex>

namespace weir::records {

struct record_store::impl {
  impl(std::filesystem::path where, store_options how);

  const std::filesystem::path folder, local_folder = folder / "local";
  const store_options options;
  std::unique_ptr<journal> log;
  database records; ///< shared records, what they were before, numbers about the store
  database local;
  std::atomic<std::uint64_t> head{0};
  std::atomic<std::uint64_t> oldest{1};
  /// Groups that could not be written: one that was filled before counts on records that are not there.
  std::atomic<std::uint64_t> failures{0};
  last_error last_commit, last_local_write;
  damage_note journal_damage{folder / "journal"};

  std::mutex writing;       ///< one write at a time
  std::mutex writing_local; ///< the same of local tables
  std::mutex folding;       ///< one `retain` at a time
  std::mutex erasing;       ///< one of `erase_from_history`, `compact` at a time; taken before `writing`
  table_cleaning cleaning;  ///< with `erasing`
  deletion_compactor local_compactor{local, writing_local};

  const std::shared_ptr<usage_reservations> reservations = std::make_shared<usage_reservations>();

  /// First opening, with migrations.
  status open();
  /// The records for writing, with all that is committed. With `writing`.
  result<std::shared_ptr<engine>> settled();
  /// Nobody writes to the file of the journal that has the revision any more. With `writing`.
  status end_file_of(revision wanted);
  /// Writes to the keys without changing anything; see cleaning.hpp.
  status touch(engine& target, const std::vector<std::string>& keys);

private:
  result<std::shared_ptr<engine>> open_records();
  result<std::shared_ptr<engine>> open_local() const;
  /// Writes what the journal has and the records have not.
  status catch_up(const std::shared_ptr<engine>& target);
  /// Counts the entries and versions that set_counts.hpp lacks: all, or a few thousand. Later commits count the rest.
  status count_older_rows(const std::shared_ptr<engine>& target, bool all) const;
};

/// A Weir that does not know all that was written would take it for damaged, here and there. In migrate.cpp.
status refuse_newer(engine& target);
/// Makes earlier versions refuse the store. Call it before writing anything that they cannot read.
status mark_generation(engine& target);

/// Brings the records to the newest format. In migrate.cpp.
status migrate(const std::shared_ptr<engine>& target, std::span<const migration> steps);

/// The first format had journal and local tables among the records: they go to
/// places of their own. A crash at any moment leaves the one or the other. In split.cpp.
status split(const std::shared_ptr<engine>& all, const std::filesystem::path& journal_folder, engine& local,
             const store_options& options);

} // namespace weir::records
