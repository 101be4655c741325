#include "actors/model/collections/expiry_rules.hpp"

#include "messages/types/units.hpp"

#include <algorithm>
#include <chrono>

namespace weir::collections {

namespace {

constexpr std::int64_t ms_in_hour = 3'600'000, ms_in_day = 24 * ms_in_hour;

/// The start of the period that comes `later` periods after the one that has `time`.
using period_start = unix_ms (*)(unix_ms time, std::int64_t later);

template <std::int64_t Length, std::int64_t Shift = 0>
unix_ms start_of_fixed(unix_ms time, std::int64_t later) {
  return unix_ms{((time.value + Shift) / Length + later) * Length - Shift};
}

template <int Months>
unix_ms start_of_months(unix_ms time, std::int64_t later) {
  using namespace std::chrono;
  const year_month_day date{sys_days{days{time.value / ms_in_day}}};
  const std::int64_t number = static_cast<int>(date.year()) * 12 + static_cast<int>(unsigned{date.month()}) - 1;
  const auto first = (number / Months + later) * Months;
  const sys_days start{year{static_cast<int>(first / 12)} / month{static_cast<unsigned>(first % 12 + 1)} / 1};
  return unix_ms{start.time_since_epoch().count() * ms_in_day};
}

unix_ms midnight_after(unix_ms time, std::uint32_t days) {
  return start_of_fixed<ms_in_day>(unix_ms{time.value + ms_in_day - 1}, days);
}

bool rule_applies(const lifecycle_rule& rule, const collection_entry& entry) {
  if (!rule.enabled || !entry.path.starts_with(rule.prefix))
    return false;
  if ((rule.larger_than != 0 && entry.size <= rule.larger_than)
      || (rule.smaller_than != 0 && entry.size >= rule.smaller_than))
    return false;
  if (rule.tags.empty())
    return true;
  const auto tags = tags_of(entry.headers);
  return std::ranges::all_of(rule.tags, [&tags](const entry_tag& wanted) {
    const auto found = std::ranges::find(tags, wanted.name, &entry_tag::name);
    return found != tags.end() && found->value == wanted.value;
  });
}

/// The earliest time that `time_of` gives for a rule that applies to the entry. The time 0 is none.
template <class TimeOf>
std::optional<lifecycle_expiry> earliest_expiry(const collection_policy& policy, const collection_entry& entry,
                                                TimeOf time_of) {
  std::optional<lifecycle_expiry> earliest;
  for (const auto& rule : policy.lifecycle)
    if (const unix_ms time = time_of(rule);
        time.value != 0 && (!earliest || time < earliest->time) && rule_applies(rule, entry))
      earliest = {time, rule.id};
  return earliest;
}

std::optional<unix_ms> time_in(const std::optional<lifecycle_expiry>& expiry) {
  return expiry ? std::optional{expiry->time} : std::nullopt;
}

} // namespace

unix_ms retention_end(const retention_rule& rule, unix_ms written, unix_ms replaced) {
  unix_ms end{replaced.value + static_cast<std::int64_t>(rule.within_s) * 1000};
  auto extend = [&](std::uint32_t periods, period_start start) {
    if (periods != 0 && written < start(replaced, 0)) // it was current when the previous period ended
      end = std::max(end, start(replaced, periods));
  };
  extend(rule.hourly, start_of_fixed<ms_in_hour>);
  extend(rule.daily, start_of_fixed<ms_in_day>);
  extend(rule.weekly, start_of_fixed<7 * ms_in_day, 3 * ms_in_day>); // 1970 began three days after a Monday
  extend(rule.monthly, start_of_months<1>);
  extend(rule.yearly, start_of_months<12>);
  return end;
}

status check_within_text(std::string_view text) {
  const auto seconds = parse_seconds(text);
  const auto with_months = parse_seconds_with_months(text).value_or(retention_rule::max_within_s);
  if (!seconds || *seconds == with_months)
    return {};
  return fail(errc::invalid_argument,
              "In `keep-within`, a bare m can mean minutes or months. Write " + std::to_string(*seconds / 60)
                  + "min or " + std::to_string(with_months / 86'400) + "d.",
              std::string{text});
}

std::optional<lifecycle_expiry> expiry_of(const collection_policy& policy, const collection_entry& entry) {
  return earliest_expiry(policy, entry, [&entry](const lifecycle_rule& rule) {
    return rule.expire_days != 0 ? midnight_after(entry.modified, rule.expire_days) : rule.expire_date;
  });
}

std::optional<unix_ms> noncurrent_expiry(const collection_policy& policy, const entry_version& old, std::size_t newer) {
  return time_in(earliest_expiry(policy, old.entry, [&old, newer](const lifecycle_rule& rule) {
    const bool expires = (rule.noncurrent_days != 0 || rule.newer_noncurrent != 0) && newer >= rule.newer_noncurrent;
    return expires ? midnight_after(old.replaced, rule.noncurrent_days) : unix_ms{};
  }));
}

std::optional<unix_ms> removal_time(const collection_policy& policy, const entry_version& old, const newer_files& newer,
                                    const clock_reading& now) {
  const auto by_lifecycle = noncurrent_expiry(policy, old, newer.old);
  const auto& rule = policy.keep;
  if (rule.keeps_all() || newer.all < rule.last)
    return by_lifecycle;
  if (rule == retention_rule{.last = rule.last})
    return unix_ms{};
  // A clock that was behind has also put the version into the wrong periods. The gate adds `gain` again.
  const auto gain = now.gain_since(head_when_replaced(old).lead);
  const auto written = old.entry.modified <= old.replaced ? old.entry.modified : unix_ms{};
  const auto corrected = retention_end(rule, unix_ms{written.value + now.gain_since(lead_when_written(old.entry))},
                                       unix_ms{old.replaced.value + gain});
  const auto end = std::max(retention_end(rule, written, old.replaced), unix_ms{corrected.value - gain});
  return std::min(end, by_lifecycle.value_or(end));
}

std::optional<unix_ms> marker_expiry(const collection_policy& policy, const collection_entry& marker) {
  return time_in(earliest_expiry(policy, marker, [&marker](const lifecycle_rule& rule) {
    if (rule.expire_markers)
      return marker.modified;
    return rule.expire_days != 0 ? midnight_after(marker.modified, rule.expire_days) : unix_ms{};
  }));
}

std::optional<lifecycle_expiry> upload_expiry(const collection_policy& policy, const std::string& path,
                                              unix_ms created) {
  return earliest_expiry(policy, {policy.collection, path}, [created](const lifecycle_rule& rule) {
    return rule.abort_upload_days != 0 ? midnight_after(created, rule.abort_upload_days) : unix_ms{};
  });
}

} // namespace weir::collections
