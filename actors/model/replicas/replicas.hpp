#pragma once
// Transactions and queries on replicated objects. Committing a transaction is enough: the pin tracker of each member
// follows its events. Any thread may call these functions.
#include "actors/model/cluster/context.hpp"
#include "actors/model/replicas/tables.hpp"
#include "actors/support/committer.hpp"
#include "messages/actors/replicas.hpp"

namespace weir {
class dag_fetcher;
}

namespace weir::cluster {

struct components;

/// The replication machinery of one member. The handles are set before any actor starts.
struct replication_context {
  replica_holder_actor contents, pieces; ///< null: this member does nothing about that kind
  copy_waiter_actor waiter;
  std::function<unix_ms()> wall;
  std::shared_ptr<dag_fetcher> network;
  std::shared_ptr<components> parts; ///< see components.hpp
};

/// errc::precondition if `cluster` is null, because the node is alone.
status require_replication(const cluster_context* cluster);
/// Whether the failure detector trusts more than half of the members, this one included.
bool hears_majority(const cluster_context& cluster);

/// Both versions of a CID name the same pin.
object_id pin_object(const owner_id& owner, const cid& root);
object_id content_object(const content_id& id);
object_id piece_object(const cid& piece);
object_kind kind_of(const object_id& id);
/// The part behind the last slash: the id of a content, or the CID of a piece or pin.
std::string name_of(const object_id& id);

/// Whether the number of copies follows --replication: for contents, pieces, and pins that were given no number.
bool has_default_copies(const replicated_object& object);
/// The keys and values that the owner gave a pin. The record has one more, without a name, if `has_default_copies`.
/// A new field would keep members of earlier releases from reading it.
std::vector<named_value> metadata_of(const replicated_object& object);

/// Starts to replicate an object, or changes its terms. The caller sets `id`, `owner`, `root`, `size` and `reason`.
/// Copy counts of 0 mean --replication. With `held_here`, this member's copy is recorded too. Pieces go only to members
/// with the role core. errc::disk_full if no member has room; errc::overloaded while this member releases its copy.
status replicate(const cluster_context& cluster, const records::reader& state, replicated_object wanted, bool held_here,
                 transaction_builder& t);
/// The part of `replicate` that completes and writes the object's record, for a caller that needs it as it is written.
status write_terms(const cluster_context& cluster, const records::reader& state,
                   const std::optional<stored<replicated_object>>& before, replicated_object& wanted, bool held_here,
                   transaction_builder& t);
/// Every member then releases its copy. It does nothing for an object that is not replicated.
status stop_replicating(const records::reader& state, const object_id& id, const std::string& reason,
                        transaction_builder& t);

/// This member has a verified copy that the tracker did not fetch. Unless the member is allocated, the tracker soon
/// asks the holder to release it.
status report_gained(const cluster_context& cluster, const records::reader& state, const object_id& id,
                     const std::string& reason, transaction_builder& t);
/// This member's copy is gone or damaged. The tracker fetches it again if the member is allocated.
status report_lost(const cluster_context& cluster, const records::reader& state, const object_id& id, const error& why,
                   transaction_builder& t);

/// The members with a verified copy, responsive ones first. Failed and removed members are left out.
result<std::vector<member>> holders_of(const cluster_context& cluster, const records::reader& state,
                                       const object_id& id);
/// The replica records of an object in any state.
result<std::vector<stored<replica>>> replicas_of(const records::reader& state, const object_id& id);
/// The member's addresses as origins of a fetch: multiaddrs that end in /p2p/ID.
std::vector<std::string> origins_of(const std::vector<member>& members);

/// Whether the failure detector trusts the member. True for this member.
bool is_responsive(const cluster_context& cluster, const member_id& id);

} // namespace weir::cluster
