#include "actors/health/conditions/unassigned_work.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replication_tables.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace weir::health {

namespace unassigned {

/// The members connect to each other and to the chain within this many heartbeats after a start.
constexpr std::uint64_t startup_heartbeats = 5;

condition make(const std::string& key, errc code, std::string message, std::string remedy) {
  auto made = condition::of(condition_code::work_unassigned, "cluster", key, {code, std::move(message)});
  made.id += ":" + key;
  made.action = "weir cluster peers";
  made.remedy = std::move(remedy);
  made.ageing = ageing::calendar;
  return made;
}

/// A data set needs its source until its CARs are generated, and without stored CARs also while it is replicated.
result<bool> needs_source(const records::reader& state, const dataset& set) {
  if (set.state == dataset_state::active && (!set.scanned || set.generated < set.generations))
    return true;
  WEIR_TRY(const auto publication, state.find<dataset_publication>(set.id));
  WEIR_TRY(const auto replications, state.list<replication>());
  const auto is_running = [&set](const stored<replication>& r) {
    return r.value.dataset == set.id && r.value.state == replication_state::active;
  };
  return set.state != dataset_state::removed && publication && publication->value.no_store
         && std::ranges::any_of(replications, is_running);
}

status add_missing_sources(const cluster::cluster_context& cluster, const records::reader& state,
                           const cluster::member_abilities& of_core_member, std::vector<condition>& found) {
  if (std::ranges::all_of(of_core_member.sources, [](const auto& source) { return source.second; }))
    return {};
  WEIR_TRY(const auto sets, state.list<dataset>());
  for (const auto& stored : sets) {
    const auto& set = stored.value;
    WEIR_TRY(const auto readers, cluster::members_with_source(cluster, state, set.id));
    WEIR_TRY(const bool lacks_source, readers.empty() ? needs_source(state, set) : result<bool>{false});
    if (lacks_source)
      found.push_back(
          make("source:" + set.id, errc::not_found,
               "No core member that is up sees " + set.path + ", the source of the data set " + set.name + ".",
               "Mount the source under the --reference-root of a core member, or start one that has it."));
  }
  return {};
}

} // namespace unassigned

result<std::vector<condition>> find_unassigned_work(const health_node& node) {
  using cluster::member_abilities;
  const auto reports = node.env.cluster->abilities.load();
  if (!reports
      || std::cmp_less(std::abs(node.env.world.wall().value - node.started.value),
                       unassigned::startup_heartbeats * node.env.cluster->settings.metric_interval_ms))
    return std::vector<condition>{};
  const auto state = node.newest();
  std::vector<const member_abilities*> cores;
  WEIR_TRY(const auto members, state->list<cluster::member>());
  for (const auto& m : members)
    if (const auto report = reports->find(m.value.id); m.value.core && report != reports->end())
      cores.push_back(&report->second);
  if (cores.empty())
    return std::vector{unassigned::make(
        "role", errc::precondition, "No member that is up has the role core, so nothing is packed, stored or renewed.",
        "Start or add a member with `--role core` or `--role both`.")};
  std::vector<condition> found;
  if (node.options.has_network && std::ranges::none_of(cores, &member_abilities::has_chain))
    found.push_back(unassigned::make(
        "chain", errc::out_of_sync, "No core member that is up reaches the chain, so no deal is made or followed.",
        "Check `chain` in the configuration of the core members, and run `weir doctor` there."));
  if (std::ranges::none_of(cores, &member_abilities::can_write))
    found.push_back(unassigned::make("disk", errc::disk_full,
                                     "No core member that is up can write to its disk, so nothing is packed.",
                                     "Free space on a core member, raise its --disk-limit, or add one."));
  WEIR_CHECK(unassigned::add_missing_sources(*node.env.cluster, *state, *cores.front(), found));
  return found;
}

} // namespace weir::health
