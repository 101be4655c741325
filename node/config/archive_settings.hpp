#pragma once
// The stored settings as settings of a node.
#include "actors/model/encryption/archive_context.hpp"
#include "node/config/options.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Returns `others` with these settings.
std::vector<setting> with_stored_settings(std::span<const setting> others);
std::map<std::string, std::string> stored_settings_in_force(const node_options& options);
/// Replaces what the node was started with by the stored settings that apply, so that `settings_in_force` has them.
status show_stored_settings(const records::reader& state, const archive_context* archive, node_options& options);

} // namespace weir
