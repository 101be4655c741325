#pragma once
// Tells the user before an upload that it cannot get the copies that were asked for.
#include "node/cli/commands/api_command.hpp"

namespace weir::cli {

/// Notes if fewer providers are eligible than --copies. Says nothing if the node cannot tell.
void warn_of_missing_providers(context& c);

} // namespace weir::cli
