#pragma once
// The settings of routing and names. Each keeps its text, which is checked here and read when the router starts.
#include "node/config/options.hpp"

namespace weir {

status into_router_urls(std::string& value, const std::string& text);
status into_dnslink_map(std::string& value, const std::string& text);
status into_dns_server(std::string& value, const std::string& text);

std::map<std::string, std::string> routing_settings_in_force(const node_options& options);

} // namespace weir
