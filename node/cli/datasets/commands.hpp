#pragma once
// The commands for data sets.
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> preparation_commands();
std::vector<command> retrieve_commands();

/// Reads the resource at `path`, and again after each event of these kinds, until `seen` returns true. Waits for a node
/// that is restarted. Returns the resource as it was last.
result<json::value> follow_resource(context& c, const std::string& path, const query& kinds,
                                    const std::function<bool(const json::value&)>& seen);

} // namespace weir::cli
