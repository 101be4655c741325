#pragma once
// Tells the user before an upload that it cannot get the copies that were asked for, or gets plain ones.
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

/// Notes if fewer providers are eligible than --copies. Says nothing if the node cannot tell.
void warn_of_missing_providers(context& c);

/// Notes if the node gives a collection's data to providers unencrypted. `choice` is the collection's `encryption`.
/// Says nothing if the node cannot tell, or has no network.
void warn_of_plain_data(context& c, const std::string& choice);

} // namespace weir::cli
