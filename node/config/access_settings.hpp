#pragma once
// The settings of the way out of the machine, and of who may come in.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` and these settings, which follow `role`.
std::vector<setting> with_access_settings(std::span<const setting> others);
std::map<std::string, std::string> access_settings_in_force(const node_options& options);

} // namespace weir
