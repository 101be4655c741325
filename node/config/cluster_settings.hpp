#pragma once
// Values of a cluster member's settings.
#include "node/config/options.hpp"

namespace weir {

status into_member_name(std::string& name, const std::string& text);
/// NAME=VALUE, separated by commas.
status into_member_tags(std::map<std::string, std::string>& tags, const std::string& text);
/// "250ms", or any duration in seconds.
status into_milliseconds(std::uint64_t& value, const std::string& text, std::uint64_t min, std::uint64_t max);

status check_cluster_settings(const node_options& options);
/// Omits the token.
std::map<std::string, std::string> cluster_settings_in_force(const cluster::cluster_settings& settings);

} // namespace weir
