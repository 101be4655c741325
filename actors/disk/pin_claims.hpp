#pragma once
// Keeps the pins of a node without a cluster in their owners' accounts (storage/records/groups/usage.hpp). The pins of
// a cluster are shared records, which count by themselves. The operator's pins have no claims.
#include "actors/store/holdings/reservation.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/store.hpp"

namespace weir {

bool needs_claim(const owner_id& pin_owner);

/// Charges a local pin to its owner and records its claim. The transaction is empty if the pin has been removed since.
result<transaction_builder> claim_pin(const records::reader& state, const records::record_store& local,
                                      const pin& made);
/// Deletes the claim of a pin that was removed, and then calls `done`. On a full disk it calls `done` and keeps trying.
void release_pin_claim(caf::scheduled_actor* self, const domain& d, const remove_pin& removed,
                       const std::function<void()>& done);
/// While the result exists, a pin of `successor` needs only the room that the removal of `old` does not free.
result<std::shared_ptr<accounts::reservation>>
begin_pin_replacement(const std::shared_ptr<records::record_store>& store, const pin& old, const cid& successor);
/// Makes the claims match the local pins: after a crash between a pin and its claim, in a folder of an older version,
/// and when the node has become a member of a cluster.
void reconcile_pin_claims(caf::scheduled_actor* self, const domain& d);

} // namespace weir
