#include "storage/import/saved_patterns.hpp"

#include "messages/types/text.hpp"
#include "storage/support/text_file.hpp"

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
