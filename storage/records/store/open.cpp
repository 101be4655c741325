// Opening the store: the records, and what the journal has besides.
#include "storage/records/engine/rebuild.hpp"
#include "storage/records/engine/usage_recount.hpp"
#include "storage/records/leveldb/local_mark.hpp"
#include "storage/records/store/group_impl.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir::records {

namespace {

/// Local tables take what the records leave.
constexpr std::size_t local_part = 4;

constexpr std::size_t room_to_open = 8u << 20;

} // namespace

record_store::impl::impl(std::filesystem::path where, store_options how)
    : folder{std::move(where)}, options{how}, records{folder, how.write_buffer + room_to_open,
                                                      [this] { return open_records(); }},
      local{folder, how.write_buffer / local_part + room_to_open, [this] { return open_local(); }} {}

status record_store::impl::open() {
  WEIR_CHECK(finish_rebuild(folder));
  return records.open();
}

/// The records come first: who has them has the folder.
result<std::shared_ptr<engine>> record_store::impl::open_records() {
  const auto half = options.cache / 2;
  WEIR_TRY(auto opened, engine::open(folder, {options.write_buffer, half / 2, half, false}));
  const bool first = log == nullptr;
  if (first) {
    WEIR_CHECK(refuse_newer(*opened));
    WEIR_CHECK(local.open());
    WEIR_CHECK(split(opened, folder / "journal", *local.current(), options));
  }
  WEIR_TRY(auto applied, opened->number("head"));
  if (first) {
    WEIR_TRY(log,
             journal::open(folder / "journal", revision{applied}, options.journal_file, acknowledged_mark(folder)));
  }
  WEIR_CHECK(mark_generation(*opened));
  const bool recounts = is_usage_stale(*opened);
  WEIR_CHECK(recount_usage_if_stale(opened));
  WEIR_CHECK(count_older_rows(opened, recounts));
  WEIR_CHECK(catch_up(opened));
  if (first)
    WEIR_CHECK(migrate(opened, options.migrations));
  WEIR_TRY(auto kept, opened->number("oldest"));
  oldest = std::max<std::uint64_t>({kept, log->first().value, 1});
  head = log->last().value;
  opened->recent.start_caching_reads();
  return opened;
}

/// Damage to the local tables keeps no node from starting. If rows may be lost, the row of local_mark.hpp is deleted.
result<std::shared_ptr<engine>> record_store::impl::open_local() const {
  const engine_options how{.write_buffer = options.write_buffer / local_part,
                           .block_cache = options.cache / 2 / local_part};
  if (log != nullptr) // only a start rebuilds lost rows, so damaged tables stay closed until then
    return engine::open(local_folder, how);
  WEIR_TRY(const auto files, inspect_database(local_folder, log_use::lazy));
  auto opened = engine::open(local_folder, how);
  const auto is_damaged = [&opened] { return !opened && opened.error().code == errc::corrupt; };
  if (std::vector<std::string> actions; is_damaged()) {
    WEIR_CHECK(repair_local_tables(folder, actions));
    opened = engine::open(local_folder, how);
  }
  if (is_damaged()) {
    WEIR_CHECK(set_local_tables_aside(folder));
    opened = engine::open(local_folder, how);
  }
  if (std::error_code ignored; !opened || (files.torn.empty() && !exists(lost_rows_mark(folder), ignored)))
    return opened;
  leveldb::WriteOptions durable;
  durable.sync = true;
  const auto unmarked = (*opened)->db().Delete(durable, layout::local_key(local_mark_table, local_mark));
  if (!unmarked.ok())
    return from_leveldb(unmarked, local_folder.string());
  if ((*opened)->writable())
    WEIR_CHECK(remove_file(lost_rows_mark(folder)));
  return opened;
}

status record_store::impl::count_older_rows(const std::shared_ptr<engine>& target, bool all) const {
  constexpr std::size_t rows_per_step = 2000;
  WEIR_TRY(const auto applied, target->number("head"));
  do {
    transaction_group::impl group{target, applied, nullptr, 0};
    if (!group.count_older_rows(rows_per_step))
      break;
    if (const auto written = target->db().Write({}, &group.changes->batch); !written.ok())
      return from_leveldb(written, folder.string());
  } while (all);
  return {};
}

status record_store::impl::catch_up(const std::shared_ptr<engine>& target) {
  constexpr std::size_t slice = 1000, max_batch_bytes = 4u << 20;
  WEIR_TRY(auto applied, target->number("head"));
  if (applied + 1 < log->first().value)
    return target->note_read(
        layout::needs_repair("The records are older than the first revision in the journal.", "store/head"));
  while (applied < log->last().value) {
    transaction_group::impl group{target, applied, nullptr, 0};
    status good;
    WEIR_CHECK(log->each(revision{applied}, [&](const journal_entry& e) {
      good = group.repeat(e);
      return good && group.done.size() < slice && group.changes->batch.ApproximateSize() < max_batch_bytes;
    }));
    WEIR_CHECK(good);
    engine::put_number(group.changes->batch, "head", group.upto);
    engine::put_number(group.changes->batch, usage_head_mark, group.upto);
    auto written = target->db().Write({}, &group.changes->batch);
    if (!written.ok())
      return from_leveldb(written, folder.string());
    applied = group.upto;
  }
  return {};
}

} // namespace weir::records
