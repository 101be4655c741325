#pragma once
// The default budget of FFS instances that `weir init` stores in a new node with warm storage.
#include "node/cli/client.hpp"

namespace weir::cli {

/// `rent_budget` is the node's, as the user has given it: an amount, `none`, or empty.
status set_warm_defaults(client& node, const std::string& rent_budget);

} // namespace weir::cli
