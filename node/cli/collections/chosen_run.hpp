#pragma once
// Tells the user which run the TIME of a name has chosen.
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

/// Names the run in local time. It prints nothing for a name without a time.
void note_chosen_run(context& c, const resolved_name& name);

} // namespace weir::cli
