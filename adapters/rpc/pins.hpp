#pragma once
// Pins: what `Reading.listPins`, `Storing.addPin` and `Storing.removePin` do.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

kj::Promise<void> list_pins_into(const session& s,
                                 capnp::CallContext<wire::Reading::ListPinsParams, wire::Reading::ListPinsResults> c);
kj::Promise<void> add_pin_into(const session& s,
                               capnp::CallContext<wire::Storing::AddPinParams, wire::Storing::AddPinResults> c);
kj::Promise<void> take_pin_away(const session& s, wire::Storing::RemovePinParams::Reader p);

} // namespace weir::rpc
