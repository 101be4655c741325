#pragma once
// The configuration sections of Singularity's design, such as [replication_service]. Each key is applied, mapped to a
// setting of the node, or explained in the log. Their values are kept in `node_options::singularity`.

#include "node/config/options.hpp"
#include "node/config/values.hpp"

#include <set>

namespace weir {

/// Keys below it are NAME.url and NAME.peer.
inline constexpr std::string_view feed_publishers_section = "ranking_service.publishers.";

/// Whether `name`, which is "SECTION.KEY", is in one of these sections.
bool is_singularity_setting(std::string_view name);
status apply_singularity_setting(node_options& options, std::string_view name, const std::string& value);

std::string singularity_setting(const node_options& options, const std::string& name);
/// True unless the section says `enabled = false`.
bool is_service_enabled(const node_options& options, const std::string& section);

/// The names of the sections below `feed_publishers_section`.
std::set<std::string> feed_publishers(const node_options& options);

/// One sentence for each given key that has no effect on this node.
std::vector<std::string> singularity_notes(const node_options& options);
/// Without secrets.
std::map<std::string, std::string> singularity_settings_in_force(const node_options& options);
key_descriptions singularity_keys();

} // namespace weir
