#include "node/config/folder_settings.hpp"

#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

namespace weir {

namespace {

constexpr const char* folder_settings_name = "settings.toml";

status apply_settings_file(const std::filesystem::path& file, node_options& into) {
  WEIR_TRY(const auto text, read_user_file(file.string()));
  WEIR_TRY(const auto values, parse_config(text));
  for (const auto& [name, value] : values)
    if (name != "data")
      WEIR_CHECK(apply_setting(into, name, value));
  return {};
}

} // namespace

status apply_folder_settings(const std::filesystem::path& data, node_options& into) {
  const auto file = data / folder_settings_name;
  if (std::error_code ignored; data.empty() || !std::filesystem::exists(file, ignored))
    return {};
  const auto applied = apply_settings_file(file, into);
  if (applied)
    return {};
  return fail(applied.error().code,
              applied.error().message + " Correct this file, or start the node with the configuration of `weir init`.",
              file.string());
}

status save_folder_settings(const std::filesystem::path& data, const std::string& text) {
  const auto file = data / folder_settings_name;
  if (const auto saved = read_small_file(file); saved && *saved == text)
    return {};
  return write_file_durably(file, as_bytes(text), 0600); // URLs may contain tokens
}

} // namespace weir
