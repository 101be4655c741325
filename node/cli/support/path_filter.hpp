#pragma once
// --exclude and --ignore-file, and the warning about secrets, for the commands that upload a folder.
#include "node/cli/context.hpp"
#include "storage/import/folder_walker.hpp"
#include "storage/import/ignore_rules.hpp"

namespace weir::cli {

/// Collects paths for one note, of which it names the first few.
struct noted_paths {
  std::vector<std::string> first;
  std::uint64_t count = 0;

  void add(const std::string& path);
  std::string text() const;
};

/// Visits the lines of --ignore-file, and then the patterns of --exclude.
status each_exclude_pattern(const context& c, const std::function<status(std::string_view)>& take);
result<ignore_rules> exclude_rules(const context& c, const std::string& root);
/// `matched` is from `ignore_rules::mark_matches`.
void warn_of_unmatched(context& c, const ignore_rules& rules, const std::vector<bool>& matched);

/// Filters the paths of one walk, and remembers those that the user must be told about.
class path_filter {
public:
  /// `root` is the path that the user named. `rules` outlives the filter.
  path_filter(const ignore_rules& rules, const std::string& root);

  /// Returns true if the path is excluded.
  bool skip(const std::string& inside, bool is_folder);
  /// Remembers a folder that the walk has left out.
  void add_unstored(unstored_folder why, const std::string& inside);
  /// Notes what was excluded, and warns about the remaining paths that may hold secrets.
  void report(context& c, bool is_encrypted = false) const;

private:
  const ignore_rules& rules_;
  std::vector<bool> matched_;
  noted_paths excluded_, secret_;
  std::vector<std::string> unstored_notes_;
};

} // namespace weir::cli
