// The store's format number and the steps from an older one.
#include "storage/records/codec.hpp"
#include "storage/records/content_order.hpp"
#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/ordered_values.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"
#include "storage/records/tables.hpp"

namespace weir::records {

// None yet: the records carry their own versions, so a step is needed only
// when something must be written anew.
std::span<const migration> built_in_migrations() {
  return {};
}

namespace {

constexpr std::size_t batch_size = 1000;
constexpr const char* orders_mark = "contents-ordered";
constexpr std::uint64_t orders_version = 2; // which added the orders of owners

status write(engine& target, leveldb::WriteBatch& batch) {
  auto written = target.db().Write({}, &batch);
  batch.Clear();
  return written.ok() ? status{} : status{from_leveldb(written, "migration")};
}

status convert_one(engine& target, const migration& step, const cursor& at, leveldb::WriteBatch& batch) {
  auto value = layout::unseal(at.full_key(), at.sealed());
  auto record = value ? layout::decode_record(*value) : std::nullopt;
  auto table = static_cast<table_id>(at.key()[0]);
  if (table == table_id::usage) // derived, so not a shared record
    return {};
  if (!record)
    return layout::damaged(describe(table, at.key().substr(1)));
  WEIR_TRY(const auto row, resolve_row(target, nullptr, table, at.key().substr(1), *record));
  WEIR_TRY(auto converted, step.convert(table, at.key().substr(1), row.record.value));
  if (converted == row.record.value)
    return {};
  if (row.slot != 0)
    batch.Delete(value_reference{row.record.rev, row.slot}.place());
  if (!converted)
    batch.Delete(slice(at.full_key()));
  else
    batch.Put(slice(at.full_key()), layout::seal(at.full_key(), layout::encode_record(*converted, row.record.rev)));
  return {};
}

status run(const std::shared_ptr<engine>& target, const migration& step) {
  leveldb::WriteBatch batch;
  std::size_t pending = 0;
  cursor at{target, checked(nullptr), std::string{layout::record}, {}};
  for (; at.valid(); at.next()) {
    WEIR_CHECK(convert_one(*target, step, at, batch));
    if (++pending % batch_size == 0)
      WEIR_CHECK(write(*target, batch));
  }
  if (!at.status().ok())
    return from_leveldb(at.status(), "migration to format " + std::to_string(step.to));
  engine::put_number(batch, "format", step.to);
  return write(*target, batch);
}

status convert(const std::shared_ptr<engine>& target, std::span<const migration> steps) {
  WEIR_TRY(auto found, target->number("format"));
  std::uint64_t newest = steps.empty() ? first_format : steps.back().to;
  if (found > newest)
    return fail(errc::data_too_new, "The record store was written by a newer version of Weir. Run that version.",
                std::to_string(found), std::to_string(newest));
  if (found == 0) { // new: nothing to convert
    leveldb::WriteBatch batch;
    engine::put_number(batch, "format", newest);
    engine::put_number(batch, orders_mark, orders_version); // a replay of the journal has derived them
    return write(*target, batch);
  }
  if (found == newest)
    return {};
  for (auto& step : steps)
    if (step.to > found)
      WEIR_CHECK(run(target, step));
  target->flush(); // the journal has them as they were: it is not needed for them any more
  return {};
}

/// Puts the places of one content; `revision{1}`: whoever looks at the past finds them, too.
status order_one(const cursor& at, engine& target, leveldb::WriteBatch& batch) {
  auto value = layout::unseal(at.full_key(), at.sealed());
  auto record = value ? layout::decode_record(*value) : std::nullopt;
  auto found = record ? resolve_row(target, nullptr, table_id::contents, at.key(), *record) : fail(errc::corrupt);
  if (!found)
    return {}; // whoever reads it is told
  for (const auto& [table, key] : index_of_row(table_id::contents, at.key(), found->record.value)) {
    auto full = layout::record_key(table, key);
    if (table != content_order::id)
      continue;
    batch.Put(slice(full), layout::seal(full, layout::encode_record({}, revision{1})));
  }
  return {};
}

/// What was stored before there was an order of the contents gets its place, once.
status order_contents(const std::shared_ptr<engine>& target) {
  WEIR_TRY(auto done, target->number(orders_mark));
  if (done >= orders_version)
    return {};
  leveldb::WriteBatch batch;
  std::size_t pending = 0;
  cursor at{target, checked(nullptr), layout::record_key(table_id::contents, {}), {}};
  for (; at.valid(); at.next()) {
    WEIR_CHECK(order_one(at, *target, batch));
    if (++pending % batch_size == 0)
      WEIR_CHECK(write(*target, batch));
  }
  if (!at.status().ok())
    return from_leveldb(at.status(), "content order index");
  engine::put_number(batch, orders_mark, orders_version);
  WEIR_CHECK(write(*target, batch));
  if (pending > 0)
    target->flush(); // the journal does not have them
  return {};
}

/// Puts a row with an empty key after each index and indexed table, once. An iterator steps over all rows that are
/// newer than its snapshot. Without the marker, a scan that reaches the end of its table would do so in the next table,
/// whose first row can have thousands of versions.
status mark_tables(engine& target) {
  constexpr const char* mark = "tables-marked";
  if (target.number(mark).value_or(0) != 0)
    return {};
  leveldb::WriteBatch batch;
  for (unsigned number = 1; number < UINT8_MAX; ++number)
    if (const auto table = static_cast<table_id>(number); is_index(table) || is_indexed(table))
      batch.Put(layout::record_key(static_cast<table_id>(number + 1), {}), {});
  engine::put_number(batch, mark, 1);
  return write(target, batch);
}

constexpr const char* generation_mark = "generation";

/// Grows with every version of a record, and with every event and error that a journal or a record may name.
std::uint64_t own_generation() {
  constexpr std::uint64_t layout_changes = 2; // 1: derived indexes, ordered values and compressed entries; 2: format 12
  std::uint64_t sum = layout_changes + event_catalogue().size() + error_catalogue().size();
#define WEIR_ADD_(R) sum += R::version;
  WEIR_EACH_RECORD(WEIR_ADD_)
#undef WEIR_ADD_
  return sum;
}

} // namespace

status mark_generation(engine& target) {
  WEIR_TRY(auto found, target.number(generation_mark));
  if (found == own_generation())
    return {};
  leveldb::WriteBatch batch;
  engine::put_number(batch, generation_mark, own_generation());
  WEIR_CHECK(write(target, batch));
  target.flush(); // before the journal has anything that an older Weir does not know
  return {};
}

status refuse_newer(engine& target) {
  WEIR_TRY(auto found, target.number(generation_mark));
  if (found > own_generation())
    return fail(errc::data_too_new,
                "A newer version of Weir has used this data folder. Run that version, or restore a backup.",
                std::to_string(found), std::to_string(own_generation()));
  return {};
}

status migrate(const std::shared_ptr<engine>& target, std::span<const migration> steps) {
  WEIR_CHECK(convert(target, steps));
  WEIR_CHECK(mark_tables(*target));
  return order_contents(target);
}

} // namespace weir::records
