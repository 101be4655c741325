#pragma once
#include "node/cli/options.hpp"

namespace weir::cli {

/// cluster pin add, rm, ls, update; cluster status, recover, audit, health.
std::vector<command> cluster_pin_commands();
std::vector<command> proxy_commands();

} // namespace weir::cli
