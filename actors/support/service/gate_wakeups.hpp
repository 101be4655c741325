#pragma once
// The changes after which the release gate may allow what it has refused. See "Waiting for the gate" in
// docs/internals/architecture.md.
#include "actors/support/service/service.hpp"

namespace weir {

/// Adds the notifications for a current chain, a passed check and the end of known damage.
service_options with_gate_notifications(service_options options);
/// Adds those, and the events that change the copies of a piece, the reach of a recovery or the node's pause.
service_options with_gate_wakeups(service_options options);

/// The piece of a deal's or a piece's event. Empty for any other event.
cid piece_of_event(const event& e);
/// Whether a change can end the wait of any piece: it names none, or one that carries a part of the catalog.
bool concerns_all_pieces(const records::reader& state, const cid& changed);

} // namespace weir
