#include "node/config/default_file.hpp"

#include "adapters/json/value.hpp"
#include "messages/types/text.hpp"
#include "node/config/options.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <cerrno>
#include <cstdlib>

#include <fcntl.h>
#include <sys/file.h>

namespace weir {

namespace {

/// The specification says to ignore a relative path in the variable.
result<std::filesystem::path> xdg_folder(const char* variable, const char* below_home) {
  if (const char* chosen = std::getenv(variable); chosen != nullptr && *chosen == '/')
    return std::filesystem::path{chosen} / "weir";
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0')
    return fail(errc::usage, std::string{"Neither HOME nor "} + variable + " is set.");
  return std::filesystem::path{home} / below_home / "weir";
}

/// Reads only what leads to the node: an error in another setting must not send a command to another node.
result<node_options> access_in(const std::string& text) {
  node_options options;
  WEIR_TRY(const auto values, parse_config(text));
  for (const auto& [name, value] : values)
    if (name == "api" || name == "data")
      WEIR_CHECK(apply_setting(options, name, value));
  return options;
}

/// Empty if there is no such file, or it cannot be read.
std::string data_folder_in(const std::filesystem::path& file) {
  const auto text = read_user_file(file.string());
  const auto options = text ? access_in(*text) : text.error();
  return options ? options->data : std::string{};
}

bool is_folder_in_use(const std::filesystem::path& data) {
  const auto lock = open_descriptor(data / "lock", O_RDONLY, 0);
  return lock && ::flock(lock->get(), LOCK_SH | LOCK_NB) < 0 && errno == EWOULDBLOCK;
}

/// The node lists its addresses while it runs. After a crash the list stays, and another program may have the port.
std::string listed_api(const std::filesystem::path& data) {
  if (data.empty() || !is_folder_in_use(data))
    return {};
  const auto listed = read_small_file(data / "addresses.json");
  return json::parse(listed.value_or("")).value_or({})["api"].text;
}

result<node_options> read_default_access() {
  const auto file = default_config_file();
  if (std::error_code ignored; file && std::filesystem::exists(*file, ignored)) {
    WEIR_TRY(const auto text, read_user_file(file->string()));
    return access_in(text);
  }
  const auto text = read_user_file(system_config_file);
  const bool is_used = text
                       && (text->find(generated_config_mark) != std::string::npos
                           || !listed_api(data_folder_in(system_config_file)).empty());
  return is_used ? access_in(*text) : node_options{};
}

std::string host_and_port(std::string_view api) {
  constexpr std::string_view scheme = "http://", local_name = "localhost:";
  api.remove_prefix(api.starts_with(scheme) ? scheme.size() : 0);
  api = api.substr(0, api.find_last_not_of('/') + 1);
  return api.starts_with(local_name) ? "127.0.0.1:" + std::string{api.substr(local_name.size())} : std::string{api};
}

result<std::filesystem::path> registry_folder() {
  WEIR_TRY(const auto folder, xdg_folder("XDG_STATE_HOME", ".local/state"));
  return folder / "nodes";
}

/// Also removes the links that killed nodes have left.
result<std::filesystem::path> register_node(std::string_view api, const std::filesystem::path& data) {
  namespace fs = std::filesystem;
  WEIR_TRY(const auto folder, registry_folder());
  auto link = folder / host_and_port(api);
  std::error_code code, ignored;
  fs::create_directories(folder, ignored);
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code))
    if (at->path() == link || !is_folder_in_use(at->path()))
      fs::remove(at->path(), ignored);
  if (fs::create_directory_symlink(fs::absolute(data, ignored), link, code); code)
    return os_error(code.value(), "The link cannot be created.", link);
  return link;
}

} // namespace

result<std::filesystem::path> default_config_file() {
  WEIR_TRY(const auto folder, xdg_folder("XDG_CONFIG_HOME", ".config"));
  return folder / "config.toml";
}

result<std::filesystem::path> default_data_folder() {
  return xdg_folder("XDG_DATA_HOME", ".local/share");
}

result<std::string> default_api_address() {
  WEIR_TRY(const auto options, read_default_access());
  // Only the node knows a free port that it chose, and where to reach a listener on all addresses.
  const bool is_wildcard =
      options.api.ends_with(":0") || options.api.starts_with("0.0.0.0:") || options.api.starts_with("[::]:");
  const auto listed = is_wildcard ? listed_api(options.data) : "";
  return listed.empty() ? options.api : listed;
}

std::string configured_data_folder() {
  const auto file = default_config_file();
  return file ? data_folder_in(*file) : std::string{};
}

node_registration::node_registration(std::string_view api, const std::filesystem::path& data) {
  if (const auto link = register_node(api, data))
    link_ = *link;
  else
    outcome_ = link.error();
}

node_registration::~node_registration() {
  std::error_code ignored;
  std::filesystem::remove(link_, ignored);
}

std::string default_token(std::string_view api) {
  const auto address = host_and_port(api);
  const auto registry = registry_folder();
  const std::array<std::filesystem::path, 3> folders{configured_data_folder(), registry ? *registry / address : "",
                                                     data_folder_in(system_config_file)};
  for (const auto& data : folders)
    if (const auto listed = listed_api(data); !listed.empty() && host_and_port(listed) == address)
      return read_admin_token(data);
  return {};
}

std::string read_admin_token(const std::filesystem::path& data) {
  const auto text = read_small_file(data / admin_token_name).value_or("");
  return std::string{trim_spaces(text)};
}

} // namespace weir
