// The configuration file, TOML or JSON, as the texts of its settings.
#include "messages/types/text.hpp"
#include "node/config/document.hpp"
#include "node/config/options.hpp"

#include <toml++/toml.h>

#include <algorithm>
#include <set>

namespace weir {

namespace {

using key_values = std::map<std::string, std::string>;

constexpr std::string_view config_file = "configuration";

/// What the text of a list setting has between its items, or 0 for a setting with one value.
char list_separator(std::string_view key) {
  if (key == "providers" || key == "exclude-providers" || key.ends_with(".miners"))
    return ',';
  if (key.starts_with("jobs.") && key.ends_with(".exclude")) // a pattern can have a comma
    return '\n';
  const auto found = std::ranges::find(settings(), key, &setting::name);
  if (found == settings().end() || found->argument.find("…") == key.npos)
    return 0;
  return found->argument.find("[:") == key.npos ? ',' : ':';
}

/// Adds one setting, after trying it: only here is its line known.
status add_setting(key_values& out, const std::string& key, const std::vector<std::string>& items, bool is_array) {
  const char separator = list_separator(key);
  std::string text;
  for (const auto& item : items)
    text += (text.empty() ? std::string{} : std::string{separator}) + item;
  node_options scratch;
  const auto tried = apply_setting(scratch, key, text);
  const bool unknown = !tried && tried.error().code == errc::usage;
  // A key or token file that is given as the configuration can look like `name =`.
  if (unknown && key.size() > 24 && key != ascii_lower(key))
    return fail(errc::usage, "Unknown setting. Check that this is a configuration file.");
  if (!unknown && is_array && separator == 0)
    return fail(errc::malformed, "This setting takes one value, not an array.", key);
  WEIR_CHECK(tried);
  if (!out.emplace(key, text).second)
    return fail(errc::malformed, "A setting is given twice.", key);
  return {};
}

error not_a_value(const std::string& key) {
  return fail(errc::malformed, "A setting must be a string, a number, true, false or an array of strings.", key);
}

// ---- JSON

/// An object is a section: its members are named with it.
status take_members(const json::value& object, const std::string& section, key_values& out) {
  for (const auto& [name, value] : object.members) {
    const auto key = section + name;
    if (value.is_object() && !value.members.empty()) {
      WEIR_CHECK(take_members(value, key + ".", out));
      continue;
    }
    std::vector<std::string> items;
    for (const auto& item : value.is_array() ? std::span{value.items} : std::span{&value, 1}) {
      if (item.is_object() || item.is_array() || item.is_null())
        return not_a_value(key);
      items.push_back(item.string());
    }
    WEIR_CHECK(add_setting(out, key, items, value.is_array()));
  }
  return {};
}

result<key_values> from_json(std::string_view text) {
  WEIR_TRY(auto document, json::parse_document(text, config_file));
  key_values out;
  WEIR_CHECK(take_members(document, {}, out));
  return out;
}

// ---- TOML
//
// Released versions read three things that TOML forbids, and such files must still open: numbers of any size and form
// (10^19 attoFIL, 007), a section for a table that a dotted key has begun, and bytes that are not UTF-8. So numbers
// are quoted, each section is parsed alone, and other bytes pass through toml++ as Latin-1.

/// Turns `key = 1_000` into `key = "1000"`.
std::string with_quoted_number(std::string_view line) {
  const auto equals = line.find('=');
  if (equals == line.npos || line.find('#') < equals)
    return std::string{line};
  const auto rest = line.substr(equals + 1);
  std::string number{trim_spaces(rest.substr(0, rest.find('#')))};
  if (number.empty() || number.find_first_not_of("0123456789_.-") != number.npos)
    return std::string{line};
  std::erase(number, '_');
  return std::string{line.substr(0, equals)} + "= \"" + number + '"';
}

/// How to correct line `number` of `text`, which is not valid TOML.
std::string syntax_advice(std::string_view text, std::size_t number) {
  for (; number > 1; --number)
    text.remove_prefix(text.find('\n') + 1);
  const auto line = text.substr(0, text.find('\n'));
  auto has = [line](std::string_view part) { return line.find(part) != line.npos; };
  if (has("\u00A0"))
    return "Replace the non-breaking space with a plain one.";
  if (has("\u201C") || has("\u201D"))
    return "Replace the typographic quotes with plain ones.";
  if (line.starts_with("```"))
    return "Remove the Markdown code fence.";
  return has("=") && has("[") ? R"(A list is written as `name = ["text", "text"]`.)"
                              : R"(A setting is written as `name = "text"`.)";
}

class toml_reader {
public:
  result<key_values> read(std::string_view text) {
    latin1_ = !is_utf8(text);
    const auto utf8 = latin1_ ? latin1_to_utf8(text) : std::string{text};
    std::string section;
    std::set<std::string_view> headers;
    std::size_t number = 1;
    for (std::size_t at = 0; at < utf8.size(); ++number) {
      const auto end = std::min(utf8.find('\n', at), utf8.size());
      const auto line = trim_spaces(std::string_view{utf8}.substr(at, end - at));
      at = end + 1;
      if (line.starts_with('[')) {
        WEIR_CHECK(read_section(std::exchange(section, {})));
        lines_before_ = number - 1;
        if (const auto name = trim_spaces(line.substr(1, line.find(']') - 1)); !headers.insert(name).second)
          return fail(errc::malformed, "A section is given twice.",
                      std::string{name} + ", line " + std::to_string(number));
      }
      section += with_quoted_number(line) + '\n';
    }
    WEIR_CHECK(read_section(section));
    return std::move(out_);
  }

private:
  status read_section(const std::string& text) {
    try {
      return take_table(toml::parse(text), {});
    } catch (const toml::parse_error& e) {
      if (e.description().find("cannot redefine") != std::string_view::npos)
        return fail(errc::malformed, "A setting is given twice.",
                    "line " + std::to_string(lines_before_ + e.source().begin.line));
      // What toml++ saw is left out: it may be part of a secret.
      auto why = e.description().substr(0, e.description().find(", saw "));
      return fail(errc::malformed,
                  std::string{why} + ". " + syntax_advice(text, e.source().begin.line) + where(e.source()));
    }
  }

  std::string where(const toml::source_region& source) const {
    return " (line " + std::to_string(lines_before_ + source.begin.line) + " of the configuration)";
  }

  status take_table(const toml::table& table, const std::string& section) {
    for (const auto& [name, node] : table) {
      const auto key = section + std::string{name.str()};
      if (const auto* inner = node.as_table()) {
        WEIR_CHECK(take_table(*inner, key + "."));
      } else if (auto taken = take_value(key, node); !taken) {
        auto e = taken.error();
        e.message += where(node.source());
        return e;
      }
    }
    return {};
  }

  status take_value(const std::string& key, const toml::node& node) {
    std::vector<std::string> items;
    const auto* array = node.as_array();
    for (std::size_t i = 0; i < (array != nullptr ? array->size() : 1); ++i) {
      const auto& item = array != nullptr ? (*array)[i] : node;
      if (const auto* text = item.as_string())
        items.push_back(original_bytes(text->get()));
      else if (const auto* number = item.as_integer())
        items.push_back(std::to_string(number->get()));
      else if (const auto* flag = item.as_boolean())
        items.emplace_back(flag->get() ? "true" : "false");
      else
        return not_a_value(key);
    }
    return add_setting(out_, key, items, array != nullptr);
  }

  /// Undoes latin1_to_utf8.
  std::string original_bytes(const std::string& text) const {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i)
      if (latin1_ && (text[i] == '\xC2' || text[i] == '\xC3')) {
        out += static_cast<char>(text[i + 1] + (text[i] == '\xC3' ? 0x40 : 0));
        ++i;
      } else {
        out += text[i];
      }
    return out;
  }

  key_values out_;
  std::size_t lines_before_ = 0; ///< of the section that is being read
  bool latin1_ = false;
};

} // namespace

result<key_values> parse_config(std::string_view text) {
  WEIR_TRY(auto decoded, decode_text(text));
  return trim_spaces(decoded).starts_with('{') ? from_json(decoded) : toml_reader{}.read(decoded);
}

} // namespace weir
