#include "node/operations/cluster/condition.hpp"

#include "actors/model/replicas/batches.hpp"
#include "node/operations/cluster/copy_status.hpp"

#include <charconv>

namespace weir::api {

namespace cluster_checking {

using census_ptr = std::shared_ptr<const cluster::object_census>;

constexpr int census_validity_factor = 20;
/// A request does not wait for a census that takes longer. It gets the previous one.
constexpr std::chrono::seconds max_census_wait{1};
constexpr std::uint64_t max_normal_lag = 1000;

bool is_current(const census_ptr& census, revision head) {
  return census
         && (census->at == head
             || std::chrono::steady_clock::now() - census->taken < census_validity_factor * census->cost);
}

result<nothing> refresh_census(const services& node) {
  auto& parts = components_of(*node.cluster);
  const auto state = node.newest();
  if (is_current(parts.census, state->at()) || parts.counting.exchange(true))
    return nothing{};
  auto census = take_census(*node.cluster, *state);
  if (census)
    parts.census = std::make_shared<const cluster::object_census>(*std::move(census));
  parts.counting = false;
  return nothing{};
}

/// How far the member was behind this one when its last report arrived. A silent member falls further behind.
std::int64_t lag_of(const cluster::member_report& report, revision head) {
  if (!report.responsive)
    return static_cast<std::int64_t>(head.value - report.number(cluster::metrics::revision, head.value));
  const auto text = cluster::value_of(report.metrics, cluster::metrics::lag);
  std::int64_t lag = 0;
  std::from_chars(text.data(), text.data() + text.size(), lag);
  return lag;
}

cluster_condition present_condition(const services& node) {
  const auto& cluster = *node.cluster;
  const auto state = node.newest();
  const auto census = components_of(cluster).census.load();
  cluster_condition found{hears_majority(cluster), cluster.leading, {}, census ? *census : cluster::object_census{}};
  auto reports = *components_of(cluster).reports();
  std::int64_t own_lag = 0;
  for (const auto& [id, report] : reports)
    own_lag = std::max(own_lag, -lag_of(report, state->at()));
  for (const auto& c : read_roster(cluster, *state).value_or({})) {
    const auto lag = std::max<std::int64_t>(own_lag + lag_of(reports[c.member.id], state->at()), 0);
    found.members.push_back({c.member.id, c.member.name, state_of_member(c), static_cast<std::uint64_t>(lag)});
  }
  return found;
}

template <class Predicate>
std::string names_of_members(const cluster_condition& condition, const Predicate& wanted) {
  std::string names;
  for (const auto& m : condition.members)
    if (wanted(m))
      names.append(names.empty() ? "" : ", ").append(m.name);
  return names;
}

cluster_finding check_majority(const cluster_condition& condition) {
  if (condition.has_majority)
    return {"majority", errc::none, false, "This member hears a majority of the cluster."};
  return {"majority", errc::no_quorum, true, "This member hears no majority of the cluster, so it accepts no writes.",
          "Start the members that are down, or repair the network between them."};
}

cluster_finding check_members(const cluster_condition& condition) {
  const auto failed = names_of_members(condition, [](const auto& m) { return m.state == "failed"; });
  const auto down =
      names_of_members(condition, [](const auto& m) { return m.state == "failed" || m.state == "silent"; });
  if (down.empty())
    return {"members", errc::none, false, "Every member responds."};
  return {"members", errc::unreachable, !failed.empty(), "These members do not respond: " + down + ".",
          "Start them, or remove them with `weir cluster remove`."};
}

cluster_finding check_lag(const cluster_condition& condition) {
  const auto behind = names_of_members(
      condition, [](const auto& m) { return m.lag > max_normal_lag && m.state != "failed" && m.state != "silent"; });
  if (behind.empty())
    return {"lag", errc::none, false, "The members that respond are up to date."};
  return {"lag", errc::out_of_sync, false,
          "These members are more than " + std::to_string(max_normal_lag) + " revisions behind: " + behind + ".",
          "Check their disks, their logs and their versions."};
}

cluster_finding check_copies(const cluster_condition& condition) {
  if (const auto lost = condition.objects.lost; lost > 0)
    return {"copies", errc::not_found, true,
            "Pins, contents or pieces without a copy on any member: " + std::to_string(lost) + ".",
            "Start the members that held them. `weir cluster status --state failed` lists them."};
  if (const auto degraded = condition.objects.states.at("degraded"); degraded > 0)
    return {"copies", errc::precondition, false,
            "Pins, contents or pieces with too few copies: " + std::to_string(degraded) + ".",
            "Start or add members, or free some space. `weir cluster status --state degraded` lists them."};
  return {"copies", errc::none, false, "All data has its copies, or is being copied."};
}

} // namespace cluster_checking

std::string state_of_member(const cluster::candidate& c) {
  return c.failed ? "failed" : !c.responsive ? "silent" : c.member.draining ? "draining" : "healthy";
}

result<cluster::object_census> take_census(const cluster::cluster_context& cluster, const records::reader& state) {
  WEIR_TRY(const auto members, read_roster(cluster, state));
  const auto started = std::chrono::steady_clock::now();
  cluster::object_census census;
  WEIR_CHECK(state.each<cluster::replicated_object>([&](const stored<cluster::replicated_object>& o) {
    const auto view = view_object(state, members, o.value);
    if (!view)
      return;
    const auto count = cluster::count_of(o.value);
    census.states[view->state] += count;
    census.lost += view->holders.empty() && (view->kind != "pin" || view->pin.blocks > 0) ? count : 0;
    census.mastered[view->master] += count;
    for (const auto& holder : view->holders)
      census.copies[holder] += count;
  }));
  census.at = state.at();
  census.taken = std::chrono::steady_clock::now();
  census.cost = census.taken - started;
  return census;
}

task<cluster_condition> read_condition(context c) {
  using namespace cluster_checking;
  if (!require_replication(c))
    co_return cluster_condition{};
  if (const auto census = components_of(*c.node->cluster).census.load(); !is_current(census, c.newest()->at())) {
    c.cancelled = {};
    auto counting = c.run_blocking(pool_lane::read, [node = c.node] { return refresh_census(*node); });
    if (!census || census->cost <= max_census_wait) {
      WEIR_AWAIT_RESULT(std::ignore, std::move(counting)); // the previous census is reported instead
    }
  }
  co_return present_condition(*c.node);
}

std::vector<cluster_finding> findings_of(const cluster_condition& condition) {
  using namespace cluster_checking;
  if (condition.members.empty())
    return {};
  return {check_majority(condition), check_members(condition), check_lag(condition), check_copies(condition)};
}

} // namespace weir::api
