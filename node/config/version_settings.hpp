#pragma once
// The settings that new collections start with: whether they keep versions, and which.
#include "node/config/options.hpp"

namespace weir {

status into_keep_count(std::uint32_t& count, const std::string& text);
status into_keep_within(version_options& versions, const std::string& text);

std::map<std::string, std::string> version_settings_in_force(const node_options& options);

} // namespace weir
