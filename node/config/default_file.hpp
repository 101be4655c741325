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

/// The configuration of the packaged service. Without a default file, commands use it if `weir init --system` wrote it,
/// or if they can reach its running node.
inline constexpr const char* system_config_file = "/etc/weir.toml";

/// The file in the data folder that has the operator's token.
inline constexpr const char* admin_token_name = "admin-token";
/// Empty if that file cannot be read.
std::string read_admin_token(const std::filesystem::path& data);

/// The API address of the node that the default file configures, or the default address if there is no such file.
result<std::string> default_api_address();
/// The data folder that the default file names; empty without one.
std::string configured_data_folder();

/// Lets this user's commands find the token of a node that no configuration file leads them to, for as long as the
/// object lives. It is a link in $XDG_STATE_HOME/weir/nodes, from the API's address to the data folder.
class node_registration {
public:
  node_registration(std::string_view api, const std::filesystem::path& data);
  node_registration(const node_registration&) = delete;
  node_registration& operator=(const node_registration&) = delete;
  ~node_registration();

  const status& outcome() const { return outcome_; }

private:
  std::filesystem::path link_;
  status outcome_;
};

/// The operator's token of the node that runs at `api`, if this user can read it: the node of the default file, a
/// registered one or the packaged service. Otherwise empty, so that a token goes to no other server.
std::string default_token(std::string_view api);

} // namespace weir
