#pragma once
// The price of market deals, for `weir init`.
#include "node/cli/support/shared.hpp"
#include "node/config/options.hpp"

namespace weir::cli {

/// Prints the estimate for 1 TiB at the providers' present asks, or a warning. It runs a node in a temporary folder, so
/// that a wrong endpoint does not bind the data folder.
void show_market_price(context& c, const node_options& configured);

} // namespace weir::cli
