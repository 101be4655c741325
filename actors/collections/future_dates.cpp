#include "actors/collections/future_dates.hpp"

#include "actors/collections/sync_runs.hpp"
#include "actors/model/collections/held_deletions.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/wrong_clock.hpp"

#include <algorithm>

namespace weir::collections {

namespace redating {

constexpr std::size_t rows_per_transaction = 500;

struct correction {
  collection_id collection;
  unix_ms after; ///< the times that are later than this are wrong
  unix_ms to;
};

void announce(const collection& parent, transaction_builder& t) {
  t.say(event_kind::collection_changed, parent.id.value, parent.owner,
        {records::fact("name", parent.name), records::fact("cid", parent.cid)});
}

unix_ms time_of(const collection_entry& entry) {
  return entry.modified;
}
unix_ms time_of(const entry_version& old) {
  return old.entry.modified;
}
unix_ms time_of(const held_deletion& deletion) {
  return deletion.time;
}
unix_ms time_of(const sync_run& run) {
  return std::max(run.started, run.ended);
}

void redate(const stored<collection_entry>& row, const correction& fix, transaction_builder& t) {
  auto entry = row.value;
  entry.modified = fix.to;
  t.update(row, entry);
}

void redate(const stored<entry_version>& row, const correction& fix, transaction_builder& t) {
  auto old = row.value;
  old.entry.modified = fix.to;
  t.update(row, old);
}

void redate(const stored<held_deletion>& row, const correction& fix, transaction_builder& t) {
  auto deletion = row.value;
  deletion.time = fix.to;
  deletion.written = std::min(deletion.written, fix.to);
  erase_held_deletion(row.value, t.must_be_unchanged(row));
  t.put(deletion).put(
      held_deletion_content{deletion.removed.entry.content, records::table_of<held_deletion>::encoded_key(deletion)});
}

void redate(const stored<sync_run>& row, const correction& fix, transaction_builder& t) {
  auto run = row.value;
  run.started = run.started > fix.after ? fix.to : run.started;
  run.ended = run.ended > fix.after ? fix.to : run.ended;
  t.update(row, run);
}

template <class Record>
using key_list = std::vector<typename records::table_of<Record>::key_type>;

template <class Record>
result<key_list<Record>> find_future_rows(const records::reader& state, const correction& fix) {
  key_list<Record> keys;
  const auto take = [&](const stored<Record>& row) {
    if (time_of(row.value) > fix.after)
      keys.push_back(records::table_of<Record>::key(row.value));
  };
  WEIR_CHECK(state.each<Record>(take, {records::encode_prefix(fix.collection), {}}));
  return keys;
}

template <class Record>
task<nothing> correct_table(const request_context& c, correction fix) {
  const auto find = [state = c.newest(), fix] { return find_future_rows<Record>(*state, fix); };
  WEIR_AWAIT(const auto keys, c.run_blocking(pool_lane::read, find));
  for (std::size_t first = 0; first < keys.size(); first += rows_per_transaction) {
    const auto build = [&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      for (auto i = first; i < std::min(keys.size(), first + rows_per_transaction); ++i) {
        WEIR_TRY(const auto row, state.find<Record>(keys[i]));
        if (row && time_of(row->value) > fix.after)
          redate(*row, fix, t);
      }
      WEIR_TRY(const auto parent, state.get<collection>(fix.collection));
      if (!t.empty())
        announce(parent.value, t.update(parent, parent.value));
      return t;
    };
    WEIR_AWAIT_CHECK(c.commit(build, {.patient = false}));
  }
  co_return nothing{};
}

result<std::optional<correction>> plan_correction(const records::reader& state, const collection_id& id,
                                                  std::uint64_t number, const clock_reading& now) {
  WEIR_TRY(auto runs, runs_of(state, id));
  const auto own = std::ranges::find(runs, number, &sync_run::number);
  const auto after = first_future_time(now);
  const auto is_future = [after](const sync_run& run) { return time_of(run) > after; };
  const auto wrong = std::find_if(own, runs.end(), is_future);
  if (wrong == runs.end())
    return std::optional<correction>{};
  std::vector<unix_ms> times;
  std::transform(own == wrong ? own : std::next(own), runs.end(), std::back_inserter(times),
                 [](const sync_run& run) { return time_of(run); });
  if (!was_clock_ahead(times, now))
    return std::optional<correction>{};
  // The clock can also be corrected during a run.
  const unix_ms to{(own == wrong ? now.time : std::prev(wrong)->started).value - 1};
  const auto before = std::find_if_not(wrong, runs.end(), is_future);
  return std::optional{
      correction{id, after, before == runs.end() ? to : std::max(to, unix_ms{time_of(*before).value + 1})}};
}

result<unix_ms> latest_date(const records::reader& state, const collection_id& id) {
  unix_ms latest{};
  const auto take = [&latest](const auto& row) { latest = std::max(latest, time_of(row.value)); };
  WEIR_CHECK(state.each<collection_entry>(take, {records::encode_prefix(id), {}}));
  WEIR_CHECK(state.each<entry_version>(take, {records::encode_prefix(id), {}}));
  return latest;
}

} // namespace redating

task<unix_ms> find_future_date(const request_context& c, collection_id id) {
  const auto state = c.newest();
  const unix_ms after{c.now().value + clock_reading::tolerance_ms};
  WEIR_TRY(const auto totals, totals_of(*state, id));
  WEIR_TRY(const auto runs, runs_of(*state, id));
  if (latest_time_of(totals) <= after
      && std::ranges::none_of(runs, [after](const sync_run& run) { return redating::time_of(run) > after; }))
    return unix_ms{};
  return c.run_blocking(pool_lane::read, [state, id] { return redating::latest_date(*state, id); });
}

/// The runs come last, because they show that the correction is not complete.
task<nothing> correct_future_dates(const request_context& c, collection_id id, std::uint64_t number) {
  using namespace redating;
  WEIR_CO_TRY(const auto fix, plan_correction(*c.newest(), id, number, clock_reading{c.env()}));
  if (!fix)
    co_return nothing{};
  WEIR_AWAIT_CHECK(correct_table<collection_entry>(c, *fix));
  WEIR_AWAIT_CHECK(correct_table<entry_version>(c, *fix));
  WEIR_AWAIT_CHECK(correct_table<held_deletion>(c, *fix));
  WEIR_AWAIT_CHECK(correct_table<sync_run>(c, *fix));
  co_return nothing{};
}

} // namespace weir::collections
