#pragma once
// Patterns that exclude paths from an import, with the syntax and meaning of .gitignore.
#include <string>
#include <string_view>
#include <vector>

namespace weir {

class ignore_rules {
public:
  /// Adds one line of an ignore file. Blank lines and comments add nothing.
  void add(std::string_view line);
  bool empty() const { return rules_.empty(); }

  /// Whether the last pattern that matches excludes `path`, which is relative and has no empty names. The caller does
  /// not enter an excluded folder. The time is proportional to the pattern's segments times the path's.
  bool excludes(std::string_view path, bool is_folder) const;

private:
  struct rule {
    std::vector<std::string> segments; ///< "**" stands for any number of names
    bool negated = false, folders_only = false;
  };
  std::vector<rule> rules_;
};

} // namespace weir
