#pragma once
// The commands for data sets.
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> preparation_commands();
std::vector<command> mount_commands();
std::vector<command> replication_commands();

/// Names the newest safe scan in the details of a data set. Empty if there is none.
std::string safe_scan_text(const json::value& set);

/// The settings in the file of --config; none without that option.
result<std::map<std::string, std::string>> read_configuration(context& c);
/// Gives each command the option --config, with which it finds the node at `service` of [connection].
std::vector<command> with_configuration(const std::string& service, std::vector<command> commands);

/// Reads the resource at `path`, and again after each event of these kinds, until `seen` returns true. Waits for a node
/// that is restarted. Returns the resource as it was last.
result<json::value> follow_resource(context& c, const std::string& path, const query& kinds,
                                    const std::function<bool(const json::value&)>& seen);

} // namespace weir::cli
