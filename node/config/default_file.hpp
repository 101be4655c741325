#pragma once
// The configuration file that `weir init` writes, at the places of the XDG Base Directory Specification.
#include "messages/types/result.hpp"

#include <filesystem>
#include <string>
#include <string_view>

namespace weir {

/// The first line of a configuration that `weir init` or `weir recover` wrote, and so of one whose data folder has a
/// node. It marks the files of all releases, so it must not change.
inline constexpr std::string_view generated_config_mark =
    "# The configuration of `weir node`. `weir node --help` lists the settings.";

/// $XDG_CONFIG_HOME/weir/config.toml, by default in ~/.config. errc::usage if the user has no home folder.
result<std::filesystem::path> default_config_file();
/// $XDG_DATA_HOME/weir, by default in ~/.local/share. errc::usage if the user has no home folder.
result<std::filesystem::path> default_data_folder();

/// The configuration of the packaged service. Without a default file, commands use it if `weir init --system` wrote it.
inline constexpr const char* system_config_file = "/etc/weir.toml";

/// The file in the data folder that has the operator's token.
inline constexpr const char* admin_token_name = "admin-token";
/// Empty if that file cannot be read.
std::string read_admin_token(const std::filesystem::path& data);

/// The API address of the node that the default file configures, or the default address if there is no such file.
result<std::string> default_api_address();
/// The operator's token for that node, if it requires one and runs at `api`. Otherwise empty, so that the token goes to
/// no other server.
std::string default_token(std::string_view api);

} // namespace weir
