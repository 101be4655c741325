#pragma once
// The operator's settings as the domain's options.
#include "actors/tree_setup.hpp"
#include "node/config/options.hpp"

namespace weir {

/// `network` is the name of the chain. Every network but the devnet's small profile counts as real, also an unknown
/// one.
tree_options tree_settings(const node_options& o, std::string_view network = {});

} // namespace weir
