#include "node/cli/setup/config_text.hpp"

#include "adapters/json/writer.hpp"
#include "node/config/default_file.hpp"
#include "node/config/unit_check.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

std::string setting_lines(const setting_list& chosen) {
  std::string text;
  for (const auto& [name, value] : chosen)
    text.append(name).append(" = ").append(value == "true" || value == "false" ? value : json::quoted(value)) += '\n';
  return text;
}

} // namespace

status try_setting(std::string_view name, const std::string& value) {
  WEIR_CHECK(check_unit(name, value));
  node_options scratch;
  return apply_setting(scratch, name, value);
}

status add_overrides(context& c, setting_list& chosen) {
  if (c.given().has("proxy"))
    chosen.emplace_back("proxy", c.given().get("proxy"));
  if (std::error_code ignored; c.given().has("ca-file"))
    chosen.emplace_back("ca-file", std::filesystem::absolute(c.given().get("ca-file"), ignored).string());
  for (const auto& text : c.given().all("set")) {
    const auto equals = text.find('=');
    if (equals == std::string::npos)
      return fail(errc::usage, "--set takes NAME=VALUE, as in api=127.0.0.1:4000.");
    const auto name = text.substr(0, equals), value = text.substr(equals + 1);
    WEIR_CHECK(try_setting(name, value));
    const auto earlier = std::ranges::find(chosen, name, &setting_list::value_type::first);
    if (earlier == chosen.end())
      chosen.emplace_back(name, value);
    else
      earlier->second = value;
  }
  return {};
}

std::string toml_text(const setting_list& chosen) {
  return std::string{generated_config_mark}
         + "\n# Keep the line above: with it, no new node is created when the data folder is empty.\n"
         + setting_lines(chosen);
}

status add_to_config_file(const std::filesystem::path& file, const setting_list& added) {
  WEIR_TRY(auto text, read_user_file(file.string()));
  if (!text.empty() && !text.ends_with('\n'))
    text += '\n';
  std::size_t place = 0; // after the first comments, and so before any section
  while (place < text.size() && text[place] == '#')
    place = text.find('\n', place) + 1;
  text.insert(place, setting_lines(added));
  WEIR_CHECK(options_in(text));
  std::error_code code;
  const auto target = std::filesystem::canonical(file, code); // a link stays a link
  return write_file_durably(code ? file : target, as_bytes(text), 0600);
}

result<node_options> options_in(const std::string& text) {
  WEIR_TRY(const auto values, parse_config(text));
  node_options options;
  for (const auto& [name, value] : values)
    WEIR_CHECK(apply_setting(options, name, value));
  WEIR_CHECK(check_options(options));
  return options;
}

} // namespace weir::cli
