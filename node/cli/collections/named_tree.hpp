#pragma once
// Opens the tree of a resolved name.
#include "node/cli/store/downloads/stored_tree.hpp"
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

/// Follows --from, and for a data set --provider.
result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name);
result<std::unique_ptr<stored_tree>> open_named_tree(context& c, const resolved_name& name, const std::string& from);

} // namespace weir::cli
