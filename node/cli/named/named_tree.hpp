#pragma once
// Opens the tree of a resolved name.
#include "node/cli/commands/resolved_name.hpp"
#include "node/cli/trees/stored_tree.hpp"

namespace weir::cli {

/// Follows --from, and for a data set --provider.
result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name);
result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name, const std::string& from);

} // namespace weir::cli
