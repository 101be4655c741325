#pragma once
// The conditions of the node and of its cluster.
#include "node/operations/cluster/survey.hpp"
#include "node/operations/conditions/stalled_data.hpp"

namespace weir::api {

/// What the HTTP thread gives to `read_stored_conditions`.
struct stored_query {
  stall_query stalls;
  std::set<std::string> seeds;
  unix_ms now;
};

/// Reads the records and the seed, and sets `outside_world::lacks_seed`. It blocks, and uses only the first half of
/// `services`. What it cannot read becomes a condition.
std::vector<condition> read_stored_conditions(const services& node, const stored_query& query);

/// Tests a synced write on each disk of the data folder, and repeats a local write that has failed. It blocks.
status probe_disks(const services& node);

/// The conditions that show in the node's memory. `probe` is the last outcome of `probe_disks`.
std::vector<condition> present_conditions(const services& node, const summary_view& summary, const status& probe);

/// Each has the name of its check in `weir doctor` as its subject.
std::vector<condition> cluster_conditions(const services& node, const cluster_survey& survey);

/// `key` names what is unknown.
condition unknown_state(const std::string& key, std::string message);

} // namespace weir::api
