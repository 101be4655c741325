#pragma once
// The settings that the catalog has, so that a recovered node keeps to them without its configuration file: those that
// limit what it spends and with which providers, and the other answers to `weir init`.
#include "node/config/options.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Remembers the value in `archive_options::limits` if the setting is one of these.
void note_recovered_setting(node_options& options, std::string_view name, const std::string& value);

/// Applies the settings of the lost node that `options` does not set. A cluster's policy replaces them.
status apply_recovered_settings(const records::reader& state, node_options& options);

/// The value for a report or a log, which must not have the URLs of alerts.
std::string shown_setting(std::string_view name, const std::string& value);

} // namespace weir
