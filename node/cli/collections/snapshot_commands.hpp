#pragma once
// snapshots and diff, and the lines of `weir status` about runs.
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

std::vector<command> snapshot_commands();

/// The answer of `collections.lastRuns`. Null for other kinds, and for a past time.
json::value read_last_runs(context& c, const resolved_name& name);
void print_last_runs(context& c, const json::value& runs);
/// The RunSafety of a collection's present state. Null for any other name.
json::value read_run_safety(context& c, const resolved_name& name);

} // namespace weir::cli
