#include "node/operations/node/condition_checks.hpp"

#include "actors/cluster/consensus/feature_gate.hpp"

#include <algorithm>

namespace weir::api {

namespace {

setup_check check_of_condition(std::string_view name, const condition& c) {
  const bool is_named = c.kind == "collection" || c.kind == "job" || c.kind == "dataset";
  return {name, c.is_alarm() ? check_status::failed : check_status::warning,
          (c.is_muted ? "Muted. " : "") + (is_named ? c.name + ": " : "") + c.problem.message, c.remedy};
}

setup_check check_feature_level(const services& node) {
  const auto read = cluster::feature_level_in(*node.newest());
  if (!read)
    return {"cluster-level", check_status::failed, "The feature level cannot be read: " + read.error().message};
  const auto level = *read;
  const bool is_behind = level < cluster::supported_feature_level;
  return {"cluster-level", is_behind ? check_status::warning : check_status::ok,
          "The feature level is " + std::to_string(level) + ", and this member supports "
              + std::to_string(cluster::supported_feature_level) + ".",
          is_behind ? "Upgrade and start all members, or remove those that are gone." : ""};
}

} // namespace

std::vector<setup_check> check_conditions(const services& node, const condition_report& report) {
  auto checks = report.signals;
  if (node.cluster) {
    checks.insert(checks.end(), {{"cluster-records", check_status::ok, "No member's records are known to differ."},
                                 check_feature_level(node),
                                 {"majority", check_status::ok, "This member hears a majority of the cluster."},
                                 {"members", check_status::ok, "Every member responds."},
                                 {"lag", check_status::ok, "The members that respond are up to date."},
                                 {"copies", check_status::ok, "All data has its copies, or is being copied."}});
  }
  for (const auto& c : report.conditions) {
    if (c.severity == severity::notice) // the heartbeat's own check still fails, which shows a wrong URL at once
      continue;
    const bool has_fixed_name = c.kind == "cluster" || c.type == health::condition_code::heartbeat_failing;
    const auto fixed = std::ranges::find(checks, std::string_view{c.subject}, &setup_check::name);
    if (has_fixed_name && fixed != checks.end())
      *fixed = check_of_condition(fixed->name, c);
    else
      checks.push_back(check_of_condition(kind_of(c.type).name, c));
  }
  return checks;
}

} // namespace weir::api
