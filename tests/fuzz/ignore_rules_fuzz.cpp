#include "storage/import/ignore_rules.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

// The input is a pattern, a line feed and a path. Negating a pattern must undo exactly what it excluded.
int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = as_text(bytes_view{data, std::min<std::size_t>(size, 256)});
  const std::string pattern{text.substr(0, text.find('\n'))};
  const auto path = text.substr(std::min(text.size(), pattern.size() + 1));
  ignore_rules rules;
  rules.add(pattern);
  fuzz::require(!rules.excludes(path, false) || rules.excludes(path, true));
  rules.add("!" + pattern);
  fuzz::require(!rules.excludes(path, true));
  ignore_rules typed;
  std::vector<bool> matched;
  if (typed.add_typed(pattern, "missing/folder"))
    typed.mark_matches(path, true, matched);
  fuzz::require(!typed.excludes(path, true) || typed.unmatched(matched).empty());
  fuzz::require(pattern_mark_size(pattern) <= pattern.size());
  ignore_rules literal;
  literal.add("/" + literal_pattern(path));
  fuzz::require(literal.empty() || path.find('\0') != std::string_view::npos || literal.excludes(path, true));
  return 0;
}
