#include "actors/health/conditions/condition_history.hpp"

#include "actors/health/conditions/condition_groups.hpp"

#include <algorithm>

namespace weir::health {

namespace {

constexpr std::int64_t min_service_failure_ms = epochs_per_day * epoch_seconds * 1000;

severity severity_for_operator(const condition& c, severity level) {
  return c.is_users_own ? std::min(level, severity::warning) : level;
}

} // namespace

std::vector<condition_history::entry>::iterator condition_history::place_of(const std::string& id) {
  return std::ranges::lower_bound(entries_, id, {}, &entry::id);
}

const condition_history::entry* condition_history::find(const std::string& id) const {
  const auto place = std::ranges::lower_bound(entries_, id, {}, &entry::id);
  return place != entries_.end() && place->id == id ? &*place : nullptr;
}

condition_history::entry condition_history::first_entry(const condition& c, const history_time& now) {
  const auto since = c.since.value != 0 ? std::min(c.since, now.wall) : now.wall;
  return {c.id,           c.code,     c.collection,       c.owner, since, now.head,
          now.running_ms, c.progress, c.count + c.pieces, c.bytes};
}

void condition_history::follow(entry& known, const condition& c, const history_time& now) {
  const bool has_changed = std::exchange(known.progress, c.progress) != c.progress;
  if (has_changed) {
    known.since = now.wall;
    known.since_head = now.head;
    known.since_running_ms = now.running_ms;
  }
  known.since = std::min(known.since, first_entry(c, now).since);
  if (known.since_head == no_epoch)
    known.since_head = now.head;
  if (known.seen_first < 0)
    known.seen_first = now.uptime_ms;
  known.seen_last = now.uptime_ms;
  // The piece of a lost content is recorded a moment after it, and is no further loss.
  const auto count = c.count + (c.type == condition_code::data_lost ? 0 : c.pieces);
  const bool has_other_paths = c.type == condition_code::paths_left_out && has_changed && count >= known.count;
  const bool has_grown = count > known.count || c.bytes > known.bytes || has_other_paths;
  const bool has_lost_more =
      has_grown && (c.type == condition_code::data_lost || c.type == condition_code::replicas_lost);
  known.count = count;
  known.bytes = c.bytes;
  const bool ends_mute =
      known.is_muted && (has_lost_more || (known.muted_until.value == 0 ? has_grown : known.muted_until <= now.wall));
  known.is_muted = known.is_muted && !ends_mute;
  known.needs_report = known.needs_report || ends_mute || has_lost_more;
}

std::optional<severity> condition_history::aged_severity(const entry& known, const condition& c,
                                                         const history_time& now, const history_delays& delays) {
  // A failure that lasts for a night needs no action. After a start or a jump of the time, the retries come first.
  if (c.type == condition_code::service_failing && c.ageing != ageing::none && known.reported == 0
      && (now.running_ms - known.since_running_ms < min_service_failure_ms || known.seen_first < 0
          || now.uptime_ms - known.seen_first < delays.grace))
    return std::nullopt;
  bool has_aged = false;
  if (c.ageing == ageing::calendar)
    has_aged = now.ms_since({known.since, known.since_head}) >= c.delay_ms;
  else if (c.ageing == ageing::running_time)
    has_aged = now.running_ms - known.since_running_ms >= c.delay_ms;
  else if (c.ageing == ageing::uptime)
    has_aged = known.seen_first >= 0 && now.uptime_ms - known.seen_first >= delays.grace;
  if (has_aged)
    return c.aged_severity;
  return c.is_pending ? std::nullopt : std::optional{c.severity};
}

std::optional<condition_change> condition_history::report(entry& known, const condition& c, const history_time& now,
                                                          const history_delays& delays) {
  const auto level = c.severity, before = static_cast<severity>(known.reported);
  // After a start, the chain and the clients of a source get time to connect.
  const bool awaits_others =
      now.uptime_ms < delays.grace
      && (c.type == condition_code::deals_not_followed || c.type == condition_code::chain_unreachable
          || c.type == condition_code::warm_sets_unread || c.type == condition_code::source_stopped);
  // An effect outlasts its cause until the work is tried again.
  if (!c.caused_by.empty())
    known.effect_last = now.uptime_ms;
  const bool is_effect = known.effect_last >= 0 && now.uptime_ms - known.effect_last <= delays.grace;
  if (level == severity::notice || known.is_muted || awaits_others || is_effect
      || now.uptime_ms - known.seen_first < delays.report || (level <= before && !known.needs_report))
    return std::nullopt;
  known.reported = static_cast<std::uint8_t>(level);
  known.needs_report = false;
  return condition_change{before == severity::notice ? "began" : "worsened",
                          c.type,
                          c.id,
                          c.collection,
                          c.owner,
                          level,
                          c.count,
                          known.since};
}

std::vector<condition_change> condition_history::update(const std::vector<condition>& causes, const history_time& now,
                                                        const history_delays& delays, bool is_complete) {
  std::vector<condition_change> changes;
  std::set<std::string_view> ids;
  const auto present = merge_causes(causes);
  for (const auto& c : present) {
    ids.insert(c.id);
    auto known = place_of(c.id);
    if (known == entries_.end() || known->id != c.id) {
      if (entries_.size() >= max_entries)
        continue;
      known = entries_.insert(known, first_entry(c, now));
      known->is_from_last_run = false;
    }
    follow(*known, c, now);
  }
  auto shown = causes;
  annotate(shown, true, now, delays);
  for (const auto& c : merge_causes(shown))
    if (auto change = find(c.id) != nullptr ? report(*place_of(c.id), c, now, delays) : std::nullopt)
      changes.push_back(*std::move(change));
  // A passing problem, such as a link that is off at night, replaces the record of a block without lifting it.
  const bool may_hide_blocks = std::ranges::any_of(present, [](const condition& c) {
    return c.type == condition_code::data_waiting && c.problem.code != errc::overloaded;
  });
  std::erase_if(entries_, [&](const entry& known) {
    if (ids.contains(known.id) || !is_complete || (known.is_from_last_run && now.uptime_ms < delays.settle)
        || (known.reported != 0 && now.uptime_ms - known.seen_last < delays.report)
        || (may_hide_blocks && known.code == kind_of(condition_code::data_blocked).name))
      return false;
    const auto kind = std::ranges::find(condition_kinds(), known.code, &condition_kind::name);
    if (known.reported != 0 && kind != condition_kinds().end())
      changes.push_back({"ended", kind->code, known.id, known.collection, known.owner,
                         static_cast<severity>(known.reported), 0, known.since});
    return true;
  });
  return changes;
}

void condition_history::annotate(std::vector<condition>& causes, bool for_operator, const history_time& now,
                                 const history_delays& delays) const {
  for (auto& c : causes) {
    const auto* stored = find(c.id);
    const auto known = stored != nullptr ? *stored : first_entry(c, now);
    const auto level = aged_severity(known, c, now, delays);
    c.is_pending = !level;
    c.severity = for_operator ? severity_for_operator(c, level.value_or(c.severity)) : level.value_or(c.severity);
    c.since = known.since;
    c.was_reported = known.reported != 0;
    c.is_muted = for_operator && known.is_muted;
    c.muted_until = c.is_muted ? known.muted_until : unix_ms{};
  }
  std::erase_if(causes, [](const condition& c) { return c.is_pending; });
  group_effects(causes);
}

bool condition_history::mute(const std::string& id, unix_ms until) {
  if (find(id) == nullptr)
    return false;
  const auto known = place_of(id);
  known->is_muted = true;
  known->muted_until = until;
  return true;
}

severity condition_history::reported_severity(const std::string& id) const {
  const auto* known = find(id);
  return known != nullptr ? static_cast<severity>(known->reported) : severity::notice;
}

void condition_history::unmute(const std::string& id) {
  if (find(id) != nullptr)
    place_of(id)->is_muted = false;
}

} // namespace weir::health
