#pragma once
// The options of the commands that list deals on chain while no node runs.
#include "node/cli/context.hpp"
#include "node/runtime/recovery/node_recovery.hpp"

namespace weir::cli {

/// Reads --data, --chain, --explorer and the options of the chain client, and sends progress to standard error.
status prepare_chain_access(context& c, recovery::recovery_request& request);

} // namespace weir::cli
