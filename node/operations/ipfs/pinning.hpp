#pragma once
// What the pin operations share with the compatibility APIs. These functions follow the rule of handlers.
#include "messages/actors/ipfs.hpp"
#include "messages/types/ipfs.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

inline constexpr std::size_t max_origins = 20;

/// Returns a fetch for the caller with a new id and checked origins. Set its other fields, and commit `add_fetch`.
/// An origin is a multiaddr that ends in /p2p/ID, or the URL or multiaddr of a trustless gateway. An unusable one is
/// an error, or is left out with `skip_unusable`.
result<dag_fetch> new_fetch(const context& c, const cid& root, const std::vector<std::string>& origins,
                            bool skip_unusable = false);
/// Commits the fetch, and replies at once. Its end is the event fetch.done or fetch.failed, with its id as subject.
status queue_fetch(const context& c, const dag_fetch& fetch, const reply<dag_fetch>& done);

/// Pins local blocks for the caller. A user can pin only what that user keeps already, or what is public.
status pin_local(const context& c, const cid& root, bool recursive, const std::string& name, const reply<pin>& done);

/// Makes a pin or a content public, and replies when peers can get it.
status make_public(const context& c, const pin& target, const reply<nothing>& done);
status make_public(const context& c, const content& target, const reply<nothing>& done);
status request_publication(const context& c, const publish_root& request, const reply<nothing>& done);

/// Removes the owner's unfinished and failed fetches that would pin this CID. Replies whether there were any.
status remove_pin_fetches(const context& c, const owner_id& owner, const cid& root, const reply<bool>& done);

} // namespace weir::api
