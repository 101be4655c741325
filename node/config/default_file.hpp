#pragma once
// The configuration file that `weir init` writes, at the places of the XDG Base Directory Specification.
#include "messages/types/result.hpp"

#include <filesystem>
#include <string>

namespace weir {

/// $XDG_CONFIG_HOME/weir/config.toml, by default in ~/.config. errc::usage if the user has no home folder.
result<std::filesystem::path> default_config_file();
/// $XDG_DATA_HOME/weir, by default in ~/.local/share. errc::usage if the user has no home folder.
result<std::filesystem::path> default_data_folder();

/// The API address of the node that the default file configures, or the default address if there is no such file.
result<std::string> default_api_address();

} // namespace weir
