#include "storage/import/ignore_rules.hpp"

#include <algorithm>

#include <fnmatch.h>

namespace weir {

namespace {

std::vector<std::string> slash_separated(std::string_view text) {
  std::vector<std::string> names;
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1)
    if (end = std::min(text.find('/', at), text.size()); end > at)
      names.emplace_back(text.substr(at, end - at));
  return names;
}

bool segments_match(const std::vector<std::string>& pattern, const std::vector<std::string>& names) {
  std::vector<bool> matched(names.size() + 1); // [n]: the segments so far match the first n names
  matched[0] = true;
  for (const auto& segment : pattern) {
    std::vector<bool> next(matched.size());
    for (std::size_t n = 0; n < next.size(); ++n)
      next[n] = segment == "**" ? matched[n] || (n > 0 && next[n - 1])
                                : n > 0 && matched[n - 1] && ::fnmatch(segment.c_str(), names[n - 1].c_str(), 0) == 0;
    matched = std::move(next);
  }
  return matched.back();
}

} // namespace

void ignore_rules::add(std::string_view line) {
  while (line.ends_with(' ') && !line.ends_with("\\ "))
    line.remove_suffix(1);
  rule made{{}, line.starts_with('!'), line.ends_with('/')};
  const auto pattern = line.substr(made.negated ? 1 : 0);
  made.segments = slash_separated(pattern);
  if (made.segments.empty() || line.starts_with('#'))
    return;
  if (made.segments.size() == 1 && !pattern.starts_with('/')) // a bare name matches at any depth
    made.segments.insert(made.segments.begin(), "**");
  if (made.segments.back() == "**") // matches what is inside a folder, not the folder itself
    made.segments.emplace_back("*");
  rules_.push_back(std::move(made));
}

bool ignore_rules::excludes(std::string_view path, bool is_folder) const {
  const auto names = slash_separated(path);
  const auto last = std::find_if(rules_.rbegin(), rules_.rend(), [&](const rule& r) {
    return (is_folder || !r.folders_only) && segments_match(r.segments, names);
  });
  return last != rules_.rend() && !last->negated;
}

} // namespace weir
