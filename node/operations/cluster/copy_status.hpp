#pragma once
// Which members hold a replicated object, according to the records of one revision. Any thread.
#include "actors/model/replicas/allocation.hpp"
#include "node/operations/cluster/pin_requests.hpp"

namespace weir::api {

inline constexpr const char* object_states = "replicated replicating degraded failed";

struct copy_view : cluster::pin_info {
  std::string name;
  bool allocated = false, responsive = false;
  void describe(schema::builder& f);
};

struct object_view : cluster::replicated_object {
  std::string kind, state;
  std::int64_t min = 0, max = 0;
  std::vector<cluster::member_id> holders;
  std::vector<copy_view> copies;
  cluster::object_id batch{};
  void describe(schema::builder& f);
};

result<object_view> view_object(const records::reader& state, const cluster::roster& members,
                                const cluster::replicated_object& object);

struct cid_status {
  weir::cid cid;
  std::vector<cluster::member_id> holders;
  std::vector<object_view> objects;
  revision at;
  void describe(schema::builder& f);
};

/// `only_here` is not a field of the API. It leaves the other members out.
struct recover_cid_request {
  using response = cid_status;
  weir::cid cid;
  bool only_here = false;
  void describe(schema::builder& f) { f("cid", cid, "The CID of a pin, a content or a piece.").required(); }
};
struct recover_all_request : no_request {
  using response = nothing;
  bool only_here = false;
};

/// The ids that the caller's pins and contents of this CID, and their pieces, have or would have.
result<std::vector<cluster::object_id>> objects_of_cid(const context& c, const records::reader& state, const cid& root);
/// `objects` is empty if the cluster does not replicate the CID for the caller.
result<cid_status> status_of_cid(const context& c, const records::reader& state, const cid& root);

} // namespace weir::api
