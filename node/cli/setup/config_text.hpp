#pragma once
// The text of the default configuration file, which `weir init` and `weir recover` write.
#include "node/cli/context.hpp"
#include "node/config/options.hpp"

#include <filesystem>

namespace weir::cli {

/// In the order of the file.
using setting_list = std::vector<std::pair<std::string, std::string>>;

status try_setting(std::string_view name, const std::string& value);
/// Adds `--proxy` and `--ca-file`, and adds or replaces the settings of `--set NAME=VALUE`.
status add_overrides(context& c, setting_list& chosen);
std::string toml_text(const setting_list& chosen);
/// Adds settings that the file does not have yet, and keeps the rest of its text. Only its owner may read it
/// afterwards.
status add_to_config_file(const std::filesystem::path& file, const setting_list& added);
/// Reads the text as `weir node` will.
result<node_options> options_in(const std::string& text);

} // namespace weir::cli
