#pragma once
// The conditions of the node and of its cluster.
#include "actors/health/arrivals/arrival_record.hpp"
#include "actors/health/conditions/cluster_survey.hpp"
#include "actors/health/conditions/provider_outages.hpp"
#include "actors/health/conditions/stalled_data.hpp"
#include "actors/health/support/health_node.hpp"

namespace weir::health {

/// What the service gives to `read_stored_conditions` from its memory.
struct stored_query {
  stall_query stalls;
  std::set<std::string> seeds;
  calendar_time now;
  bool has_unsound_copies = false;
  arrival_records arrivals;
};

struct stored_findings {
  std::vector<condition> conditions;
  std::optional<outage_survey> outages; ///< unset if the deals cannot be read
  source_survey sources;
  std::optional<backup_positions> backups; ///< unset if they cannot be read
};

/// Reads the records and the seed, and sets `outside_world::lacks_seed`. It blocks. What it cannot read becomes a
/// condition.
stored_findings read_stored_conditions(const health_node& node, const stored_query& query);

/// Tests a synced write on each disk of the data folder, and repeats a local write that has failed. It blocks.
status probe_disks(const health_node& node);

/// The conditions that show in the node's memory. `probe` is the last outcome of `probe_disks`.
std::vector<condition> present_conditions(const health_node& node, const summary_view& summary, const status& probe);

/// Each has the name of its check in `weir doctor` as its subject.
std::vector<condition> cluster_conditions(const health_node& node, const cluster_survey& survey);

/// `key` names what is unknown.
condition unknown_state(const std::string& key, std::string message);

} // namespace weir::health
