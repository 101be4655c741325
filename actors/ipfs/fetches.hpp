#pragma once
// Transactions on the pin queue. Committing one is enough, because the queue follows their events.
#include "actors/model/ipfs/tables.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/service/access.hpp"

namespace weir {

namespace ipfs {
class swarm_host;
}

inline constexpr std::size_t max_origins = 20;
inline constexpr std::size_t max_fetches_per_owner = 10'000;
/// Of these, the newest finished ones that are kept. Older ones are deleted.
inline constexpr std::size_t max_finished_fetches_per_owner = 1'000;

/// Returns a fetch for the caller with a new id and checked origins. Set its other fields, and queue it.
/// An origin is a multiaddr that ends in /p2p/ID, or the URL or multiaddr of a trustless gateway. An unusable one is
/// an error, or is left out with `skip_unusable`.
result<dag_fetch> new_fetch(const caller& who, const outside_world& world, const ipfs::swarm_host& swarm,
                            const cid& root, const std::vector<std::string>& origins, bool skip_unusable = false);

/// Adds a queued fetch to `t`, unless its id exists. The caller sets the request's fields, `id` and `created`.
/// Errors: overloaded, not_found (the bucket or the instance), forbidden (a user's direct pin).
status add_fetch(const records::reader& state, const dag_fetch& fetch, transaction_builder& t);

/// Deletes the record, which cancels an unfinished fetch. A finished one leaves its pin or content.
void remove_fetch(const stored<dag_fetch>& fetch, transaction_builder& t);
/// Deletes all fetches of an owner who is being deleted. The transaction is empty when there are none.
result<transaction_builder> remove_fetches_of(const records::reader& state, const owner_id& owner);

} // namespace weir
