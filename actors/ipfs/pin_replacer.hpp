#pragma once
// Removes the content of a replaced pin object (service_pins.hpp) once its successor has been fetched or deleted.
//
// in:  fetch.done, pinning.removed
// out: content.removed
// Survives a restart: the `replaced_content` records, which it reads at its start.
#include "actors/support/subscription.hpp"

namespace weir {

using pin_replacer_actor = caf::typed_actor<follows_log>;

pin_replacer_actor spawn_pin_replacer(caf::actor_system& system, const domain& d);

} // namespace weir
