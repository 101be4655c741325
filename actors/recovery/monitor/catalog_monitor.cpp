#include "actors/recovery/monitor/catalog_monitor.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "actors/recovery/monitor/address_watch.hpp"
#include "actors/recovery/monitor/part_read_back.hpp"

#include <algorithm>
#include <map>

namespace weir::recovery {

namespace {

constexpr const char* read_back_item = "read-back";
constexpr const char* watch_item = "watch";

/// Well within the day of events that a gateway keeps.
constexpr epoch_delta monitor_period = epochs_per_day / 24;
constexpr epoch_delta newest_part_period = epochs_per_day, earlier_part_period = 7 * epochs_per_day;
/// An outage of this length buys no new part.
constexpr epoch_delta part_write_off_delay = 3 * epochs_per_day;
/// A larger part is read whole once, while it is the newest. After that its header is.
constexpr std::uint64_t max_reread_size = 4 << 20;
/// Names the piece of the last such part in the local table, so that a start does not read it again.
constexpr const char* read_whole_key = "read-whole";
constexpr epoch_delta watch_span_at_start = 30 * epochs_per_day, watch_span = 3 * epochs_per_day;

struct part_reading {
  epoch at = no_epoch;
  weir::problem problem{};
};
using part_readings = std::map<cid, part_reading>;

/// Returns a reading for each part that a recovery needs or that has failed. It repeats those of `last` that are due.
result<part_readings> read_parts_back(const outside_calls& outside, const part_readings& last, bool is_requested) {
  const auto now = outside.env.clock->now();
  WEIR_TRY(const auto survey, survey_catalog(*outside.env.look(), *outside.env.archive));
  auto parts = retrievable_chain(survey);
  const auto newest = parts.empty() ? cid{} : parts.back().piece;
  std::ranges::copy(current_chain(survey), std::back_inserter(parts));
  std::ranges::copy_if(survey.parts, std::back_inserter(parts), [](const auto& p) { return p.read_problem.any(); });
  std::erase_if(parts, [](const known_part& p) { return p.kept_until == no_epoch; });
  part_readings readings;
  if (parts.empty())
    return readings;
  WEIR_TRY(auto keys, current_keys(*outside.env.archive));
  part_read_back reader{outside, std::move(keys)};
  auto& store = outside.env.records();
  const auto read_whole = store.local_find(catalog_local_table, read_whole_key).value_or({});
  for (const auto& p : parts) {
    const auto before = last.find(p.piece);
    const bool is_first = before == last.end();
    const auto [entry, is_new] = readings.try_emplace(p.piece, is_first ? part_reading{} : before->second);
    const auto period = p.read_problem.any() && p.is_kept ? monitor_period
                        : p.piece == newest               ? newest_part_period
                                                          : earlier_part_period;
    if (!is_new || !(is_first || is_requested || now >= entry->second.at + period))
      continue;
    const bool is_latest = p.piece == newest || !p.is_retrievable;
    const bool is_whole = p.part.size <= max_reread_size || p.read_problem.any()
                          || (is_first && is_latest && read_whole != p.piece.text());
    entry->second.at = now;
    WEIR_TRY(entry->second.problem, reader.read(p.piece, is_whole));
    if (is_whole && p.part.size > max_reread_size && !entry->second.problem.any()) {
      const records::local_mutation row{catalog_local_table, read_whole_key, p.piece.text()};
      std::ignore = store.local_write({&row, 1}, records::durability::lazy);
    }
  }
  return readings;
}

result<transaction_builder> record_readings(const records::reader& state, const part_readings& readings) {
  transaction_builder t;
  auto unrecorded = readings;
  WEIR_TRY(const auto checks, state.list<catalog_check>());
  for (const auto& check : checks) {
    if (check.value.is_foreign)
      continue;
    const auto found = unrecorded.extract(check.value.piece);
    if (found.empty() || !found.mapped().problem.any()) {
      t.remove(check);
    } else if (auto after = check.value;
               !after.is_written_off && found.mapped().at >= after.since + part_write_off_delay) {
      after.is_written_off = true;
      t.update(check, after);
    }
  }
  for (const auto& [id, reading] : unrecorded)
    if (reading.problem.any()) {
      t.put(catalog_check{id, false, reading.at, reading.problem});
      raise_catalog_problem(t, {reading.problem.code, unreadable_part_text(id, reading.problem)});
    }
  return t;
}

/// Keeps one record for each history, so a second node that goes on writing raises one alert. A piece without a part
/// may be of this node's lineage, and is recorded as that.
result<transaction_builder> record_foreign_piece(const records::reader& state, catalog_check found) {
  transaction_builder t;
  if (!found.part.exists()) {
    WEIR_TRY(const auto own, state.find<catalog_state>(catalog_state::key));
    found.part.lineage = own ? own->value.lineage : std::string{};
  }
  WEIR_TRY(const auto checks, state.list<catalog_check>());
  bool is_reported = false;
  for (const auto& check : checks) {
    const auto& known = check.value;
    if (known.piece == found.piece)
      return transaction_builder{};
    if (!known.is_foreign || known.is_plain != found.is_plain || known.part.exists() != found.part.exists()
        || (known.part.exists() && known.part.lineage != found.part.lineage))
      continue;
    if (history_rank(known.part) > history_rank(found.part))
      return transaction_builder{};
    is_reported = found.since < known.since + foreign_warning_time;
    t.remove(check);
  }
  t.put(found);
  if (!is_reported)
    raise_catalog_problem(t, {errc::conflict, foreign_piece_text(found.piece) + " " + foreign_piece_fix});
  return t;
}

class catalog_monitor final : public service {
public:
  catalog_monitor(chain_actor chain, fetcher_actor fetcher)
      : service{{.events = {event_kind::deal_active}, .parallel = 2}}, chain_{std::move(chain)}, fetcher_{std::move(
                                                                                                     fetcher)} {
    serve(&catalog_monitor::check);
  }

private:
  status start(const records::reader&) override {
    mark(read_back_item);
    mark(watch_item);
    return {};
  }

  void on_event(const event&) override { mark_at(read_back_item, current_epoch() + 1); }

  task<catalog_reading> check(const request_context& c, const check_catalog_request&) {
    // The other callers share one reading in each period. Between those they get only the parts that are due.
    const bool is_forced = c.who.admin || current_epoch() >= next_user_reading_;
    if (is_forced && !c.who.admin)
      next_user_reading_ = current_epoch() + monitor_period;
    // When a part fails, a recovery falls back on earlier ones, which have to be read too.
    catalog_reading outcome;
    for (bool is_settled = false; !is_settled;) {
      is_requested_ = is_requested_ || is_forced;
      WEIR_AWAIT_CHECK(await_pass(read_back_item));
      const auto failed = static_cast<std::uint64_t>(
          std::ranges::count_if(readings_, [](const auto& entry) { return entry.second.problem.any(); }));
      is_settled = failed <= outcome.unreadable;
      outcome = {readings_.size(), failed};
    }
    if (is_forced)
      WEIR_AWAIT_CHECK(await_pass(watch_item));
    co_return outcome;
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    const bool is_ready = current_epoch() != no_epoch && (key != watch_item || env().is_chain_current());
    mark_at(key, current_epoch() + (is_ready ? monitor_period : 1));
    if (is_ready && settings.catalog)
      return key == watch_item ? watch() : read_back();
    if (!is_ready || key != watch_item)
      return nothing{};
    // Without a catalog, only the time before the start matters: it tells a data folder that was put back.
    WEIR_CHECK(skip_market_events(env(), !has_searched_));
    return has_searched_ ? task<nothing>{nothing{}} : watch();
  }

  outside_calls outside() const { return {&self()->system(), env(), chain_, fetcher_}; }

  task<nothing> read_back() {
    const auto read = [calls = outside(), last = readings_, is_requested = std::exchange(is_requested_, false)] {
      return read_parts_back(calls, last, is_requested);
    };
    WEIR_AWAIT(readings_, run_blocking(pool_lane::transfer, read));
    const auto record = [this](const records::reader& state) { return record_readings(state, readings_); };
    WEIR_CO_TRY(const auto checks, newest()->list<catalog_check>());
    WEIR_AWAIT_CHECK(commit(record));
    for (const auto& before : checks)
      if (!newest()->get<catalog_check>(before.value.piece))
        env().directory->publish({notification::kind::check_passed, before.value.piece});
    co_return nothing{};
  }

  task<nothing> watch() {
    const auto search = [calls = outside(), span = has_searched_ ? watch_span : watch_span_at_start] {
      return find_foreign_pieces(calls, span);
    };
    WEIR_AWAIT(const auto found, run_blocking(pool_lane::transfer, search));
    for (const auto& each : found.foreign) {
      const auto record = [&each](const records::reader& state) { return record_foreign_piece(state, each); };
      WEIR_AWAIT_CHECK(commit(record));
    }
    WEIR_CO_CHECK(env().records().local_write({&found.position, 1}, records::durability::lazy));
    WEIR_CO_CHECK(found.outcome);
    has_searched_ = true;
    co_return nothing{};
  }

  chain_actor chain_;
  fetcher_actor fetcher_;
  part_readings readings_;
  epoch next_user_reading_ = no_epoch;
  bool is_requested_ = false, has_searched_ = false;
};

} // namespace

std::shared_ptr<service> make_catalog_monitor(chain_actor chain, fetcher_actor fetcher) {
  return std::make_shared<catalog_monitor>(std::move(chain), std::move(fetcher));
}

} // namespace weir::recovery
