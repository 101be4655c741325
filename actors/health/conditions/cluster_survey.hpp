#pragma once
// The cluster as this member sees it, for the metrics and the list of conditions.
#include "actors/model/replicas/components.hpp"
#include "actors/support/service/service.hpp"

namespace weir::health {

struct member_survey {
  cluster::member_id id;
  std::string name;
  std::string state;     ///< healthy, draining, silent or failed
  std::uint64_t lag = 0; ///< revisions behind the newest member
};

/// A node that is alone has no members here.
struct cluster_survey {
  bool has_majority = true, leading = true;
  std::vector<member_survey> members;
  cluster::object_census objects;
  status members_read{}; ///< after an error, `members` is empty
};

std::string state_of_member(const cluster::candidate& c);

/// Reads every replicated object. Any thread.
result<cluster::object_census> take_census(const cluster::cluster_context& cluster, const records::reader& state);

/// Counting objects takes at most a twentieth of the time, so the counts of a large cluster may be some time old. The
/// task does not fail.
task<cluster_survey> survey_cluster(service& owner);

} // namespace weir::health
