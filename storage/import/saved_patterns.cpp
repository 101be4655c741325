#include "storage/import/saved_patterns.hpp"

#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <filesystem>

namespace weir {

namespace {

/// `count` has the number of patterns that earlier files had.
status add_ignore_file(ignore_rules& rules, const std::string& file, const std::string& root, std::size_t& count) {
  if (std::error_code ignored; !file.starts_with('/') || !std::filesystem::is_regular_file(file, ignored))
    return fail(errc::invalid_argument, "It is missing, or is not a regular file with an absolute path.");
  return each_text_line(file, max_ignore_file_line, [&](std::string_view line, std::size_t) -> status {
    if (!trim_spaces(line).empty() && !line.starts_with('#') && ++count > max_ignore_file_patterns)
      return fail(errc::too_large,
                  "The ignore files have more than " + std::to_string(max_ignore_file_patterns) + " patterns.");
    return rules.add_typed(line, root);
  });
}

std::string_view without_last_slashes(std::string_view pattern) {
  return pattern.substr(0, pattern.find_last_not_of('/') + 1);
}

} // namespace

std::size_t saved_mark_size(std::string_view pattern) {
  return pattern.starts_with(ignore_file_mark) ? ignore_file_mark.size() : pattern_mark_size(pattern);
}

status check_saved_patterns(const std::vector<std::string>& patterns) {
  constexpr std::size_t max_patterns = 4096, max_pattern_size = 1024, max_total_size = 256 << 10;
  std::size_t total = 0, longest = 0;
  for (const auto& pattern : patterns) {
    total += pattern.size();
    longest = std::max(longest, pattern.size());
  }
  if (patterns.size() > max_patterns || longest > max_pattern_size || total > max_total_size)
    return fail(errc::invalid_argument, "`exclude` can have 4096 patterns of up to 1024 bytes, and 256 KiB in all.");
  return {};
}

status add_saved_patterns(ignore_rules& rules, const std::vector<std::string>& patterns, const std::string& root) {
  std::size_t count = 0;
  for (const auto& pattern : patterns) {
    WEIR_CHECK(rules.add_typed(pattern, root));
    if (!pattern.starts_with(ignore_file_mark))
      continue;
    const auto file = pattern.substr(ignore_file_mark.size());
    if (const auto added = add_ignore_file(rules, file, root, count); !added)
      return fail(errc::invalid_argument, "The ignore file " + file + " cannot be used. " + added.error().message
                                              + " Repair it, or pass its path to `weir backup --remove-exclude`.");
  }
  return {};
}

std::string moved_pattern(const std::string& pattern, const std::string& from, const std::string& to) {
  namespace fs = std::filesystem;
  const auto start = saved_mark_size(pattern);
  const bool is_of_borg = start > 0 && pattern[start - 1] == ':'; // it may leave out the first slash
  const auto path =
      (fs::path{is_of_borg ? "/" : ""} / expand_pattern(pattern).substr(start)).lexically_normal().string();
  const auto top = (fs::path{from} / "").lexically_normal().string();
  return from != to && path.starts_with(top)
             ? pattern.substr(0, start) + (fs::path{to} / path.substr(top.size())).string()
             : pattern;
}

status edit_saved_patterns(std::vector<std::string>& patterns, const std::vector<std::string>& removed,
                           const std::vector<std::string>& added) {
  for (const auto& pattern : removed) {
    const auto is_meant = [&pattern](const std::string& saved) {
      return without_last_slashes(saved) == without_last_slashes(pattern)
             || saved == std::string{ignore_file_mark} + pattern;
    };
    if (std::erase_if(patterns, is_meant) == 0)
      return fail(errc::not_found, "The backup has no such exclude. `weir backup DIR --dry-run` lists those it has.",
                  pattern);
  }
  for (const auto& pattern : added) {
    std::erase(patterns, pattern); // the last pattern that matches wins
    patterns.push_back(pattern);
  }
  return {};
}

} // namespace weir
