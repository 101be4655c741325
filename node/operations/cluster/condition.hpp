#pragma once
// The condition of the cluster as this member sees it. Metrics, `weir doctor` and the summary all report this.
#include "actors/model/replicas/components.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

struct member_condition {
  cluster::member_id id;
  std::string name;
  std::string state;     ///< healthy, draining, silent or failed
  std::uint64_t lag = 0; ///< revisions behind the newest member
};

/// A node that is alone has no members here.
struct cluster_condition {
  bool has_majority = true, leading = true;
  std::vector<member_condition> members;
  cluster::object_census objects;
};

struct cluster_finding {
  std::string_view check; ///< majority, members, lag or copies
  errc code = errc::none; ///< none if all is well
  bool severe = false;
  std::string detail, fix{};
};

std::string state_of_member(const cluster::candidate& c);

/// Reads every replicated object. Any thread.
result<cluster::object_census> take_census(const cluster::cluster_context& cluster, const records::reader& state);

/// Counting objects takes at most a twentieth of the time, so the counts of a large cluster may be some time old. The
/// task does not fail.
task<cluster_condition> read_condition(context c);

/// One finding for each check, and none on a node that is alone.
std::vector<cluster_finding> findings_of(const cluster_condition& condition);

} // namespace weir::api
