#pragma once
// Where an older Weir switched cold storage off it left what was promised as it
// was, until the next job of the CID: its contents counted as on their way, and
// their ends were alerts. Put right once in the life of a data folder.
#include "actors/support/domain.hpp"

namespace weir::ffs {

/// Goes on beside everything else, some CIDs at a time.
void end_old_promises(caf::scheduled_actor* self, const domain& d);

} // namespace weir::ffs
