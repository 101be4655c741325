#include "storage/records/engine/usage_recount.hpp"

#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/groups/usage.hpp"

namespace weir::records {

namespace usage_recounting {

constexpr std::size_t records_per_batch = 1000;
/// 1 if the accounts include the settings, which earlier versions did not count.
constexpr std::string_view settings_mark = "settings-counted";

status write(engine& target, leveldb::WriteBatch& batch) {
  const auto written = target.db().Write({}, &batch);
  batch.Clear();
  return written.ok() ? status{} : from_leveldb(written, "the usage accounts");
}

status clear(const std::shared_ptr<engine>& target) {
  leveldb::WriteBatch batch;
  std::size_t count = 0;
  cursor at{target, checked(nullptr), layout::record_key(table_id::usage, {}), {}};
  for (; at.valid(); at.next()) {
    batch.Delete(slice(at.full_key()));
    if (++count % records_per_batch == 0)
      WEIR_CHECK(write(*target, batch));
  }
  if (!at.status().ok())
    return from_leveldb(at.status(), "the usage accounts");
  return write(*target, batch);
}

/// Returns whether every record of the table could be read.
result<bool> count_table(const std::shared_ptr<engine>& target, table_id table, revision head,
                         decltype(&count_stored_usage) count) {
  bool complete = true;
  cursor at{target, checked(nullptr), layout::record_key(table, {}), {}};
  while (at.valid()) {
    std::vector<mutation> some;
    for (; at.valid() && some.size() < records_per_batch; at.next()) {
      const auto value = layout::unseal(at.full_key(), at.sealed());
      const auto record = value ? layout::decode_record(*value) : std::nullopt;
      if (auto row = record ? resolve_row(*target, nullptr, table, at.key(), *record) : fail(errc::corrupt))
        some.push_back({table, std::string{at.key()}, std::move(row->record.value)});
      else
        complete = false;
    }
    const auto derived = count(newest_reader{target, head}, some);
    if (!derived) {
      complete = false;
      continue;
    }
    leveldb::WriteBatch batch;
    for (const auto& row : derived->rows) {
      const auto place = layout::record_key(row.table, row.key);
      target->keys.insert(place);
      if (row.value)
        batch.Put(place, layout::seal(place, layout::encode_record(*row.value, head)));
    }
    WEIR_CHECK(write(*target, batch));
  }
  return complete && at.status().ok();
}

bool holds_settings(table_id table) {
  using enum table_id;
  return table == collections || table == collection_policies || table == collection_documents || table == service_pins;
}

} // namespace usage_recounting

bool is_usage_stale(engine& target) {
  return target.number(usage_head_mark).value_or(0) != target.number("head").value_or(1)
         || target.number(usage_stale_mark).value_or(1) != 0 || !target.number(usage_recounting::settings_mark);
}

// Damaged records do not keep the store from opening. The accounts then lack them, and the next opening counts again.
status recount_usage_if_stale(const std::shared_ptr<engine>& target) {
  WEIR_TRY(const auto head, target->number("head"));
  const bool all = is_usage_stale(*target);
  if (!all && target->number(usage_recounting::settings_mark).value_or(0) != 0)
    return {};
  leveldb::WriteBatch marks;
  engine::put_number(marks, usage_stale_mark, 1);
  WEIR_CHECK(usage_recounting::write(*target, marks));
  if (all)
    WEIR_CHECK(usage_recounting::clear(target));
  const auto is_counted = all ? counts_for_usage : usage_recounting::holds_settings;
  const auto count = all ? count_stored_usage : count_stored_settings;
  bool complete = true;
  for (unsigned number = 1; number <= UINT8_MAX; ++number)
    if (const auto table = static_cast<table_id>(number); is_counted(table)) {
      WEIR_TRY(const bool counted, usage_recounting::count_table(target, table, revision{head}, count));
      complete = complete && counted;
    }
  if (!complete) { // the totals of groups may lack members too
    const auto place = layout::record_key(table_id::usage, count_rows::progress::key);
    const auto failed = encode(count_rows::progress{{}, false, true});
    target->keys.insert(place);
    marks.Put(place, layout::seal(place, layout::encode_record(failed, revision{head})));
  }
  engine::put_number(marks, usage_recounting::settings_mark, 1);
  engine::put_number(marks, usage_head_mark, head);
  engine::put_number(marks, usage_stale_mark, complete ? 0 : 1);
  return usage_recounting::write(*target, marks);
}

status mark_usage_stale(const std::filesystem::path& folder) {
  WEIR_TRY(const auto target,
           engine::open(folder, {.write_buffer = 1U << 20U, .block_cache = 1U << 20U, .log = false}));
  leveldb::WriteBatch mark;
  engine::put_number(mark, usage_stale_mark, 1);
  WEIR_CHECK(usage_recounting::write(*target, mark));
  target->flush();
  return {};
}

} // namespace weir::records
