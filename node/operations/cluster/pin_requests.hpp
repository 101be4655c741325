#pragma once
// Changes to the cluster's pins, for the API and for ipfs-cluster's. These functions follow the rule of handlers.
#include "actors/cluster/replication/pins.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// Users and the operator. The pins of an FFS instance come from its configs and from POST /pins.
inline constexpr access pin_writer{access::role::account, ffs::scope::store};

/// errc::precondition on a node that is alone.
status require_replication(const context& c);
/// Whether the failure detector trusts more than half of the members, this one included.
bool hears_majority(const cluster::cluster_context& cluster);

/// Runs `next` once this member has all that the cluster had committed, so that a pin made through one member is found
/// through the next. Without a majority it runs at once. An error of `next` goes to `done`.
status after_sync(const context& c, const completion& done, const std::function<status()>& next);

struct cluster_pin_request {
  weir::cid cid;
  std::string name, mode;
  std::int64_t replication = 0, min_copies = 0, max_copies = 0; ///< 0: the default; -1: every member
  std::int64_t expires = 0;
  std::uint64_t expires_in = 0;
  schema::map<std::string> metadata;
  std::vector<std::string> members, origins;
  bool is_public = false;
  weir::cid from;

  void describe(schema::builder& f);
};

/// Replies at the commit. A second pin of the CID replaces the options of the first.
status add_cluster_pin(const context& c, const cluster_pin_request& request,
                       const reply<cluster::replicated_object>& done);
/// An empty `owner` is the caller. Only the operator may name another.
status remove_cluster_pin(const context& c, const owner_id& owner, const cid& root,
                          const reply<cluster::replicated_object>& done);
result<stored<cluster::replicated_object>> find_cluster_pin(const context& c, const records::reader& state,
                                                            const owner_id& owner, const cid& root);

/// Replies when --ack-replicas members have the object.
status await_acknowledged(const context& c, const cluster::object_id& id, const reply<nothing>& done);

/// Asks each responsive member, or only this one, to check its copies of these objects and to retry failed fetches.
/// An empty id means every object. Members that do not answer are skipped.
status recover_objects(const context& c, const std::vector<cluster::object_id>& ids, bool only_here,
                       const reply<nothing>& done);

/// A number of copies as the APIs show it: -1 for every member.
inline std::int64_t shown_copies(std::uint32_t copies) {
  return copies == cluster::every_member ? std::int64_t{-1} : std::int64_t{copies};
}

} // namespace weir::api
