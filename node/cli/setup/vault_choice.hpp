#pragma once
// The vault that `weir init` offers.
#include "node/cli/client.hpp"
#include "node/cli/context.hpp"

#include <string>

namespace weir::cli {

/// An S3 location as it is, and a folder as an absolute path.
std::string vault_place(const std::string& typed);

/// Takes the place from --vault, or with `may_ask` from the terminal. Empty for none. It writes nothing.
result<std::string> choose_vault(context& c, bool may_ask, bool has_network);

/// Adds the vault to the new node, and returns what to tell the user. A failure must not keep the seed words from being
/// shown, so it becomes a warning.
std::string add_first_vault(client& node, const std::string& place);

} // namespace weir::cli
