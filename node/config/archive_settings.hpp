#pragma once
// The stored settings as settings of a node.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` with these settings.
std::vector<setting> with_stored_settings(std::span<const setting> others);
std::map<std::string, std::string> stored_settings_in_force(const node_options& options);

} // namespace weir
