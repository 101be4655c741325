#include "node/config/cluster_settings.hpp"

#include "messages/types/text.hpp"
#include "messages/types/units.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::size_t max_member_label = 64;
constexpr std::size_t max_member_tags = 16;

bool is_member_label(std::string_view text) {
  auto is_allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  return !text.empty() && text.size() <= max_member_label && std::ranges::all_of(text, is_allowed);
}

} // namespace

status into_member_name(std::string& name, const std::string& text) {
  if (!text.empty() && !is_member_label(text))
    return fail(errc::invalid_argument, "A member's name must have 1 to 64 letters, digits, '-', '_' and '.'.", text);
  name = text;
  return {};
}

status into_member_tags(std::map<std::string, std::string>& tags, const std::string& text) {
  tags.clear();
  for (const auto& item : split_at(text, ',')) {
    const auto tag = trim_spaces(item);
    const auto equals = tag.find('=');
    if (equals == std::string_view::npos || !is_member_label(tag.substr(0, equals))
        || !is_member_label(tag.substr(equals + 1)))
      return fail(errc::invalid_argument,
                  "A tag must be NAME=VALUE, each with 1 to 64 letters, digits, '-', '_' and '.', as in region=eu.",
                  item);
    if (!tags.emplace(tag.substr(0, equals), tag.substr(equals + 1)).second)
      return fail(errc::invalid_argument, "A tag can have only one value.", item);
  }
  if (tags.size() > max_member_tags)
    return fail(errc::invalid_argument, "A member can have at most 16 tags.", std::to_string(tags.size()));
  return {};
}

status into_milliseconds(std::uint64_t& value, const std::string& text, std::uint64_t min, std::uint64_t max) {
  if (text.ends_with("ms")) {
    WEIR_TRY(value, parse_number(trim_spaces(std::string_view{text}.substr(0, text.size() - 2))));
  } else {
    WEIR_TRY(const auto seconds, parse_seconds(text));
    value = std::min(seconds, max) * 1000;
  }
  if (value < min || value > max)
    return fail(errc::invalid_argument,
                "The duration must be between " + std::to_string(min) + "ms and " + std::to_string(max / 1000) + "s.",
                text);
  return {};
}

status check_cluster_settings(const node_options& o) {
  const auto& c = o.cluster;
  const bool joins = !c.join.empty() || !c.join_file.empty();
  if (!c.join.empty() && !c.join_file.empty())
    return fail(errc::usage, "--join cannot be combined with --join-file.");
  if (c.create && joins)
    return fail(errc::usage, "--cluster starts a new cluster and cannot be combined with --join or --join-file.");
  if ((c.create || joins) && o.swarm.empty())
    return fail(errc::usage, "A member of a cluster needs --swarm, as in --swarm /ip4/0.0.0.0/tcp/4001.");
  return {};
}

std::map<std::string, std::string> cluster_settings_in_force(const cluster::cluster_settings& c) {
  std::vector<std::string> tags;
  for (const auto& [name, value] : c.tags)
    tags.emplace_back(name).append("=").append(value);
  return {{"cluster", c.create ? "true" : "false"},
          {"join", ""},
          {"join-file", c.join_file},
          {"member-name", c.member_name},
          {"member-tags", join_with(tags, ",")},
          {"election-timeout", std::to_string(c.election_timeout_ms) + "ms"},
          {"replication", std::to_string(c.replication)},
          {"ack-replicas", std::to_string(c.ack_replicas)},
          {"failure-grace", std::to_string(c.failure_grace_s) + "s"},
          {"repair-rate", std::to_string(c.repair_rate)},
          {"scrub-interval", std::to_string(c.scrub_interval_s) + "s"},
          {"scrub-rate", std::to_string(c.scrub_rate)},
          {"disk-limit", std::to_string(c.disk_limit)},
          {"metric-interval", std::to_string(c.metric_interval_ms) + "ms"},
          {"cluster-ipfs", c.ipfs_api},
          {"cluster-api", c.cluster_api},
          {"ipfs-proxy", c.ipfs_proxy}};
}

} // namespace weir
