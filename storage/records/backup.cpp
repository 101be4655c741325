#include "storage/records/backup.hpp"

#include "storage/records/engine.hpp"
#include "storage/records/journal.hpp"
#include "storage/records/layout.hpp"

#include <leveldb/write_batch.h>

namespace weir::records {

namespace {

constexpr std::size_t backup_buffer = 4 << 20;

result<revision> copy_newest(const record_store& from, const std::filesystem::path& folder,
                             const std::function<bool()>& stop) {
  WEIR_TRY(const auto target,
           engine::open(folder, {.write_buffer = backup_buffer, .block_cache = backup_buffer, .log = false}));
  const auto state = from.snapshot();
  leveldb::WriteBatch batch;
  auto write = [&]() -> status {
    const auto written = target->db().Write({}, &batch);
    batch.Clear();
    if (!written.ok())
      return from_leveldb(written, folder.string());
    return stop() ? fail(errc::cancelled, "The backup was cancelled.") : status{};
  };
  status outcome;
  for (unsigned number = 1; number <= UINT8_MAX && outcome; ++number) {
    const auto table = static_cast<table_id>(number);
    WEIR_CHECK(state->scan_raw(table, {}, [&](std::string_view key, std::string_view value, revision rev) {
      const auto place = layout::record_key(table, key);
      batch.Put(place, layout::seal(place, layout::encode_record(value, rev)));
      if (batch.ApproximateSize() >= backup_buffer / 4)
        outcome = write();
      return outcome.ok();
    }));
  }
  if (!outcome)
    return outcome.error();
  engine::put_number(batch, "head", state->at().value);
  WEIR_CHECK(write());
  target->flush();
  WEIR_TRY(const auto log, journal::open(folder / "journal", state->at(), store_options{}.journal_file));
  WEIR_CHECK(log->append({}, state->at())); // an empty journal that begins after the revision
  return state->at();
}

} // namespace

result<revision> write_backup(const record_store& from, const std::filesystem::path& folder,
                              const std::function<bool()>& stop) {
  const store_options small{.write_buffer = backup_buffer, .cache = backup_buffer};
  WEIR_CHECK(record_store::open(folder, small)); // writes the marks of the format
  WEIR_TRY(const auto copied, copy_newest(from, folder, stop));
  WEIR_CHECK(record_store::open(folder, small)); // fails if the last rows did not reach the disk
  return copied;
}

} // namespace weir::records
