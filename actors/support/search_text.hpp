#pragma once
// Compares names with what a person types: in any case, and with accented letters composed or not.
#include <string>
#include <string_view>

namespace weir {

/// Applies Unicode's case folding and composition (NFC). In text that is not UTF-8, only ASCII letters change.
std::string fold_for_search(std::string_view text);

/// A pattern as for `datasets::matches_pattern`, in which `?` and a bracket stand for one letter of any script.
class search_pattern {
public:
  explicit search_pattern(std::string_view typed);
  /// Brackets are common in names, so a shell pattern also matches the paths that contain it as plain text.
  bool matches(std::string_view path) const;

private:
  std::string composed_, folded_;
};

} // namespace weir
