#include "node/config/default_file.hpp"

#include "adapters/json/value.hpp"
#include "node/config/options.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <cstdlib>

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

} // namespace

result<std::filesystem::path> default_config_file() {
  WEIR_TRY(const auto folder, xdg_folder("XDG_CONFIG_HOME", ".config"));
  return folder / "config.toml";
}

result<std::filesystem::path> default_data_folder() {
  return xdg_folder("XDG_DATA_HOME", ".local/share");
}

result<std::string> default_api_address() {
  node_options options;
  const auto file = default_config_file();
  if (std::error_code ignored; !file || !std::filesystem::exists(*file, ignored))
    return options.api;
  WEIR_TRY(const auto text, read_user_file(file->string()));
  WEIR_TRY(const auto values, parse_config(text));
  for (const auto& [name, value] : values)
    if (name == "api" || name == "data") // an error in another setting must not send a command to another node
      WEIR_CHECK(apply_setting(options, name, value));
  if (!options.api.ends_with(":0"))
    return options.api;
  // The node chose a free port, and lists it while it runs.
  const auto listed = read_small_file(std::filesystem::path{options.data} / "addresses.json");
  const auto addresses = json::parse(listed.value_or("")).value_or({});
  return addresses.has("api") ? addresses["api"].text : options.api;
}

} // namespace weir
