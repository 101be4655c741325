#pragma once
// The fetcher of every actor's piece readers. It passes requests for plain pieces on unchanged. For an encrypted piece,
// a range counts in the plain CAR, and its bytes are verified against the piece's root before they are decrypted.
//
// Errors: those of the fetcher; errc::corrupt if the provider's bytes are wrong; errc::precondition if this node lacks
// the key, which says nothing about the provider.
#include "actors/support/domain.hpp"
#include "messages/actors/fetch.hpp"

namespace weir {

fetcher_actor spawn_decrypting_fetcher(caf::actor_system& system, domain d, fetcher_actor providers);

} // namespace weir
