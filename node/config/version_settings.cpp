#include "node/config/version_settings.hpp"

#include "messages/types/units.hpp"

#include <algorithm>

namespace weir {

status into_keep_count(std::uint32_t& count, const std::string& text) {
  const auto number = parse_number(text);
  if (!number || *number > retention_rule::max_count)
    return fail(errc::invalid_argument, "The number must be between 0 and 10000.", text);
  count = static_cast<std::uint32_t>(*number);
  return {};
}

status into_keep_within(version_options& versions, const std::string& text) {
  const auto parsed = parse_seconds(text);
  if (!parsed || *parsed > static_cast<std::uint64_t>(retention_rule::max_within_s))
    return fail(errc::invalid_argument, "The duration must be at most 100 years, such as 30d.", text);
  constexpr std::uint64_t max = retention_rule::max_within_s;
  // A file or a cluster's policy can have "6m". The node must start with it, and must not remove versions early.
  versions.keep.within_s = std::min(parse_seconds_with_months(text).value_or(max), max);
  return {};
}

std::map<std::string, std::string> version_settings_in_force(const node_options& options) {
  const auto& on = options.versions.on;
  const auto& keep = options.versions.keep;
  return {{"versions", on.value_or(false) ? "true" : "false"}, {"keep-last", std::to_string(keep.last)},
          {"keep-hourly", std::to_string(keep.hourly)},        {"keep-daily", std::to_string(keep.daily)},
          {"keep-weekly", std::to_string(keep.weekly)},        {"keep-monthly", std::to_string(keep.monthly)},
          {"keep-yearly", std::to_string(keep.yearly)},        {"keep-within", std::to_string(keep.within_s) + "s"}};
}

} // namespace weir
