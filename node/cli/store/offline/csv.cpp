#include "node/cli/store/offline/csv.hpp"

#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

bool starts_formula(std::string_view cell) {
  const auto first = cell.find_first_not_of(" \"");
  return first != cell.npos && std::string_view{"=+-@"}.find(cell[first]) != cell.npos;
}

/// C0, DEL, and C1 in UTF-8.
bool has_control_character(std::string_view name) {
  unsigned char before = 0;
  return std::ranges::any_of(name, [&](unsigned char c) {
    const bool c1 = std::exchange(before, c) == 0xC2 && c >= 0x80 && c < 0xA0;
    return c1 || c < 0x20 || c == 0x7F;
  });
}

result<std::vector<std::string>> split_csv_row(std::string_view row, char separator, bool& ends_in_quote) {
  std::vector<std::string> fields;
  for (;; row.remove_prefix(1)) {
    auto& field = fields.emplace_back();
    const auto open = row.find_first_not_of(separator == '\t' ? " " : " \t");
    const bool quoted = open != row.npos && row[open] == '"';
    row.remove_prefix(quoted ? open : 0);
    while (row.starts_with('"')) { // a doubled quote closes one part and opens the next
      const auto close = row.find('"', 1);
      ends_in_quote = close == row.npos;
      if (ends_in_quote)
        return fail(errc::malformed, "A quote is not closed.");
      field += row.substr(1, close - 1);
      row.remove_prefix(close + 1);
      field += row.starts_with('"') ? "\"" : "";
    }
    const auto end = std::min(row.find(separator), row.size());
    const auto plain = trim_spaces(row.substr(0, end));
    if (quoted ? !plain.empty() : plain.find('"') != plain.npos)
      return fail(errc::malformed, "A quote is in the middle of a field.");
    field += plain;
    row.remove_prefix(end);
    if (row.empty())
      return fields;
  }
}

} // namespace

result<std::vector<std::string>> csv_fields(std::string_view row, char separator) {
  bool ends_in_quote = false;
  return split_csv_row(row, separator, ends_in_quote);
}

bool csv_row_continues(std::string_view row, char separator) {
  bool ends_in_quote = false;
  return !split_csv_row(row, separator, ends_in_quote) && ends_in_quote;
}

result<std::string> csv_file_name(const std::string& name) {
  if (has_control_character(name))
    return fail(errc::invalid_path, "This name has control characters; rename the file.", name);
  // A spreadsheet that is set to semicolons begins a cell after each one, whatever the quotes say.
  for (auto at = name.find(';'); at != name.npos; at = name.find(';', at + 1))
    if (starts_formula(std::string_view{name}.substr(at + 1)))
      return fail(errc::invalid_path,
                  "A spreadsheet would run the part of this name after ';' as a formula; rename the file or use "
                  "--format jsonl.",
                  name);
  auto text = starts_formula(name) ? "./" + name : name;
  if (text.find_first_of(",;\" ") == text.npos && trim_spaces(text) == text)
    return text;
  std::string out{'"'};
  for (char c : text)
    out.append(c == '"' ? 2 : 1, c);
  return out + '"';
}

} // namespace weir::cli
