#pragma once
// The settings of market deals: the start delay, and the limit on new providers.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` with these settings, which come before --providers.
std::vector<setting> with_deal_settings(std::span<const setting> others);
std::map<std::string, std::string> deal_settings_in_force(const node_options& options);

} // namespace weir
