#pragma once
// The pins of a cluster, which are replicated objects. Any thread may call these functions.
#include "actors/model/replicas/replicas.hpp"
#include "messages/actors/store.hpp"

namespace weir::cluster {

/// Only this owner's pins go to Kubo daemons, which have neither owners nor private blocks.
inline const owner_id external_pin_owner{"local"};

owner_id owner_of_pin(const object_id& id);
/// The keys of one owner's pins, or of all for an empty owner. Another owner's name may continue with a slash.
std::string pin_prefix(const owner_id& owner);

/// Replicates a pin that this member has just made, or adopts an older one. The pin no longer expires, and its other
/// options stay.
status replicate_local_pin(const cluster_context& cluster, const records::reader& state, const pin& made,
                           const std::string& reason, transaction_builder& t);

/// Makes the pin a public root if it should be one and a member has had the DAG.
status publish_if_verified(const records::reader& state, const replicated_object& object, unix_ms now,
                           transaction_builder& t);

/// Stops replicating the pin, which also stops being public.
status remove_pin_object(const records::reader& state, const object_id& id, const std::string& reason,
                         transaction_builder& t);

result<bool> is_clustered(const records::reader& state);
/// As `pins_in`. It includes pins that no member has fetched yet.
result<pin_list> list_cluster_pins(const records::reader& state, const list_pins& wanted);
/// As `find_pin`. A pin lets its owner read below its root, so one that no member has fetched yet is not found.
result<std::optional<pin>> find_cluster_pin(const records::reader& state, const owner_id& owner, const cid& root);

} // namespace weir::cluster
