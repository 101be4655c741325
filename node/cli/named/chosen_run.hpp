#pragma once
// Tells the user which run the TIME of a name has chosen.
#include "node/cli/commands/resolved_name.hpp"

namespace weir::cli {

/// Names the run in local time. For a date, which is read in UTC, it also says how to write the user's own day if that
/// would choose another run. It prints nothing for a name without a time.
void note_chosen_run(context& c, const resolved_name& name);

} // namespace weir::cli
