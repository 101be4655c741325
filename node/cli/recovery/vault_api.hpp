#pragma once
// Lets a command that reads files take `--vault PLACE`, and then read that vault in place of a node.
#include "node/cli/options.hpp"

namespace weir::cli {

/// How to reach an S3 vault.
std::vector<option> vault_endpoint_options();

/// Adds the options, and opens the vault before the command runs.
command with_vault_option(command reading);

} // namespace weir::cli
