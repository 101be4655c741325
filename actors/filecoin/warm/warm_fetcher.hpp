#pragma once
// Makes warm providers look like the others to every reader. They know a piece by its CID of version 2, and lack its
// trailing zeros.
#include "actors/support/domain.hpp"
#include "messages/actors/fetch.hpp"

namespace weir::warm {

/// Passes every other request on to `providers`.
fetcher_actor spawn_warm_fetcher(caf::actor_system& system, domain d, fetcher_actor providers);

} // namespace weir::warm
