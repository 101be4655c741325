#pragma once
// Patterns that exclude paths from an import, with the syntax and meaning of .gitignore.
#include "messages/types/result.hpp"

#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace weir {

class ignore_rules {
public:
  /// Adds one line of an ignore file. Blank lines and comments add nothing.
  void add(std::string_view line);
  /// Adds a pattern as people type it for the folder `root`. It can also be a path that starts with the folder's own,
  /// with `./` or with `~/`, an absolute path with wildcards, one of rclone's `- ` lines, one of Borg's `sh:` and `pp:`
  /// patterns, or Latin-1, and it can have variables such as `$HOME`.
  /// errc::invalid_argument for rclone's `+ ` lines.
  status add_typed(std::string_view line, const std::string& root);
  bool empty() const { return rules_.empty(); }

  /// Whether the last pattern that matches excludes `path`, which is relative and has no empty names. The caller does
  /// not enter an excluded folder. The time is proportional to the pattern's segments times the path's.
  bool excludes(std::string_view path, bool is_folder) const;
  /// Whether the path or a folder above it is excluded.
  bool excludes_path(std::string_view path, bool is_folder) const;

  /// Notes in `matched`, which starts empty, the typed patterns that match the path.
  void mark_matches(std::string_view path, bool is_folder, std::vector<bool>& matched) const;
  /// The typed patterns that have matched nothing.
  std::vector<std::string> unmatched(const std::vector<bool>& matched) const;

private:
  struct rule {
    std::vector<std::string> segments; ///< "**" stands for any number of names
    bool negated = false, folders_only = false;
    std::size_t typed = SIZE_MAX;   ///< the index of its pattern in `typed_`
    std::string prefix{}, suffix{}; ///< the plain text at both ends of the last segment
  };

  void add_spelling(const std::string& mark, const std::string& pattern, const std::string& root);
  /// Visits the index of each rule that matches, in no particular order.
  template <class Visit>
  void each_match(std::string_view path, bool is_folder, Visit visit) const;

  std::vector<rule> rules_;
  // Indexes into `rules_`. A path is compared only with the rules that can match its last name.
  std::unordered_map<std::string, std::vector<std::size_t>> by_last_name_;
  std::vector<std::size_t> with_wildcards_;
  std::vector<std::string> typed_;
};

/// The size of what precedes the path in a typed pattern: `!` or rclone's `- `, and then Borg's `sh:` or `pp:`.
std::size_t pattern_mark_size(std::string_view line);

/// A pattern for exactly this path.
std::string literal_pattern(std::string_view path);

/// Replaces a leading `~/`, and each `$NAME` and `${NAME}` that is set in the environment. Other dollar signs stay, as
/// in `$RECYCLE.BIN`. The pattern's mark is kept.
std::string expand_pattern(std::string_view line);

} // namespace weir
