#include "actors/health/conditions/cluster_survey.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/object_state.hpp"

#include <charconv>

namespace weir::health {

namespace cluster_checking {

using census_ptr = std::shared_ptr<const cluster::object_census>;

constexpr int census_validity_factor = 20;
/// A request does not wait for a census that takes longer. It gets the previous one.
constexpr std::chrono::seconds max_census_wait{1};

bool is_current(const census_ptr& census, revision head) {
  return census
         && (census->at == head
             || std::chrono::steady_clock::now() - census->taken < census_validity_factor * census->cost);
}

result<nothing> refresh_census(const domain& env) {
  auto& parts = components_of(*env.cluster);
  const auto state = env.look();
  if (is_current(parts.census, state->at()) || parts.counting.exchange(true))
    return nothing{};
  auto census = take_census(*env.cluster, *state);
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

cluster_survey present_survey(const domain& env) {
  const auto& cluster = *env.cluster;
  const auto state = env.look();
  const auto census = components_of(cluster).census.load();
  cluster_survey found{hears_majority(cluster), cluster.leading, {}, census ? *census : cluster::object_census{}};
  auto reports = *components_of(cluster).reports();
  std::int64_t own_lag = 0;
  for (const auto& [id, report] : reports)
    own_lag = std::max(own_lag, -lag_of(report, state->at()));
  const auto members = read_roster(cluster, *state);
  if (!members) {
    found.members_read = members.error();
    return found;
  }
  for (const auto& c : *members) {
    const auto lag = std::max<std::int64_t>(own_lag + lag_of(reports[c.member.id], state->at()), 0);
    found.members.push_back({c.member.id, c.member.name, state_of_member(c), static_cast<std::uint64_t>(lag)});
  }
  return found;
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
    const auto copies = cluster::find_object_state(state, members, o.value);
    if (!copies)
      return;
    const auto count = cluster::count_of(o.value);
    const bool is_empty_pin = cluster::kind_of(o.value.id) == cluster::object_kind::pin && o.value.pin.blocks == 0;
    census.states[copies->state] += count;
    census.lost += copies->holders.empty() && !is_empty_pin ? count : 0;
    census.mastered[o.value.master] += count;
    for (const auto& holder : copies->holders)
      census.copies[holder] += count;
  }));
  census.at = state.at();
  census.taken = std::chrono::steady_clock::now();
  census.cost = census.taken - started;
  return census;
}

task<cluster_survey> survey_cluster(service& owner) {
  using namespace cluster_checking;
  const auto& env = owner.env();
  if (!cluster::require_replication(env.cluster.get()))
    co_return cluster_survey{};
  if (const auto census = components_of(*env.cluster).census.load(); !is_current(census, env.look()->at())) {
    auto counting = owner.run_blocking(pool_lane::read, [env] { return refresh_census(env); });
    if (!census || census->cost <= max_census_wait) {
      WEIR_AWAIT_RESULT(std::ignore, std::move(counting)); // the previous census is reported instead
    }
  }
  co_return present_survey(env);
}

} // namespace weir::health
