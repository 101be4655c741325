#pragma once
// `weir vault`, and the vaults' lines in `weir status`.
#include "node/cli/context.hpp"

#include <string>
#include <vector>

namespace weir::cli {

std::vector<command> vault_commands();

/// Empty for a caller who may not list them.
json::value read_vaults(context& c);

/// One line for each vault. With a `collection`, which is a name, it shows only that one's run.
void print_vaults(context& c, const json::value& vaults, const std::string& label, const std::string& collection = {});

} // namespace weir::cli
