#include "storage/import/ignore_rules.hpp"

#include "messages/types/text.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include <fnmatch.h>
#include <pwd.h>
#include <unistd.h>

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

/// Empty if it is not set. A service may have no HOME.
std::string variable_value(const std::string& name) {
  if (const char* value = std::getenv(name.c_str()); value != nullptr && *value != '\0')
    return value;
  passwd user{}, *found = nullptr;
  std::array<char, 4096> texts{};
  if (name == "HOME" || name == "USER")
    ::getpwuid_r(::geteuid(), &user, texts.data(), texts.size(), &found);
  return found == nullptr ? "" : name == "HOME" ? user.pw_dir : user.pw_name;
}

/// What is left of an absolute pattern whose wildcards match the path of `root` itself. Each starts with a slash.
std::vector<std::string> patterns_below(const std::string& pattern, const std::string& root) {
  std::error_code ignored;
  const auto names = slash_separated(std::filesystem::absolute(root, ignored).lexically_normal().string());
  const auto all = slash_separated(pattern);
  std::vector<std::string> found, head;
  for (std::size_t i = 0; i + 1 < all.size(); ++i) {
    head.push_back(all[i]);
    if (!segments_match(head, names))
      continue;
    auto& rest = found.emplace_back();
    for (auto next = all[i] == "**" ? i : i + 1; next < all.size(); ++next)
      rest.append("/").append(all[next]);
    rest.append(pattern.ends_with('/') ? "/" : "");
  }
  return found;
}

/// The paths below `root` that the pattern names as a shell would. Each starts with a slash.
std::vector<std::string> paths_below(const std::string& pattern, const std::string& root) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  std::vector<std::string> found;
  if (pattern.starts_with("./"))
    found.push_back(pattern.substr(1));
  const auto as_folder = [](const fs::path& path) { return (path / "").lexically_normal().string(); };
  // If the folder has a subfolder of its own name, the pattern means that one.
  const bool starts_with_root = pattern.starts_with(as_folder(root)) && !fs::exists(fs::path{root} / root, ignored);
  if (!pattern.starts_with('/') && !pattern.starts_with("./") && !pattern.starts_with("../") && !starts_with_root)
    return found;
  const auto whole = fs::absolute(pattern, ignored).lexically_normal();
  const auto resolved = fs::weakly_canonical(whole.parent_path(), ignored) / whole.filename();
  for (const auto& [path, top] : {std::pair{whole.string(), as_folder(fs::absolute(root, ignored))},
                                  {resolved.string(), as_folder(fs::weakly_canonical(root, ignored))}})
    if (!top.empty() && path.starts_with(top)) {
      found.push_back(path.substr(top.size() - 1));
      break;
    }
  return found;
}

/// Makes brackets plain characters, as they are in a name that the shell has completed.
std::string with_literal_brackets(std::string_view path) {
  std::string pattern;
  for (const char c : path)
    pattern.append(c == '[' || c == '\\' ? "\\" : "").push_back(c);
  return pattern;
}

} // namespace

std::string expand_pattern(std::string_view line) {
  constexpr std::string_view name_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  std::string text{line};
  const std::size_t start = line.starts_with('!') ? 1 : line.starts_with("- ") ? 2 : 0;
  if (line.substr(start).starts_with("~/") && !variable_value("HOME").empty())
    text.replace(start, 1, "$HOME");
  for (auto at = text.find('$'); at != std::string::npos; at = text.find('$', at + 1)) {
    const std::size_t braces = text.compare(at, 2, "${") == 0 ? 1 : 0;
    const auto first = at + 1 + braces;
    const auto end = std::min(text.find_first_not_of(name_characters, first), text.size());
    const auto value = variable_value(text.substr(first, end - first));
    if (value.empty() || (at > 0 && text[at - 1] == '\\') || (braces != 0 && text[end] != '}'))
      continue;
    text.replace(at, end + braces - at, value);
    at += value.size() - 1;
  }
  return text;
}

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

status ignore_rules::add_typed(std::string_view line, const std::string& root) {
  if (line.starts_with("+ "))
    return fail(errc::invalid_argument,
                "The `+ ` lines of rclone are not supported. Put `!PATTERN` after the line that it is an exception to.",
                std::string{line});
  const auto first = rules_.size();
  add(line);
  if (rules_.size() == first)
    return {};
  const std::string negation = line.starts_with('!') ? "!" : "";
  const bool is_rclone = line.starts_with("- ");
  const auto pattern = line.substr(is_rclone ? 2 : negation.size());
  std::vector<std::string> spellings{std::string{pattern}};
  if (!is_utf8(pattern))
    add(negation + spellings.emplace_back(latin1_to_utf8(pattern)));
  for (const auto& spelling : spellings) {
    if (is_rclone && spelling.find_first_not_of(' ') != std::string::npos) // only a slash at its start anchors it
      add((spelling.starts_with('/') ? "" : "**/") + spelling);
    const auto expanded = expand_pattern(spelling);
    auto paths = paths_below(expanded, root);
    if (expanded != spelling && (spelling.starts_with('/') || !expanded.starts_with('/')))
      add(negation + expanded);
    if (expanded != spelling && expanded.starts_with('/') && paths.empty())
      paths = patterns_below(expanded, root);
    for (const auto& path : paths) {
      std::error_code ignored;
      const bool exists = std::filesystem::exists(root + path, ignored);
      add(negation + (exists ? with_literal_brackets(path) : path));
    }
  }
  for (auto i = first; i < rules_.size(); ++i)
    rules_[i].typed = typed_.size();
  typed_.emplace_back(line);
  return {};
}

void ignore_rules::mark_matches(std::string_view path, bool is_folder, std::vector<bool>& matched) const {
  if (typed_.empty())
    return;
  matched.resize(typed_.size());
  const auto names = slash_separated(path);
  for (const auto& r : rules_)
    if (r.typed < matched.size() && !matched[r.typed] && (is_folder || !r.folders_only))
      matched[r.typed] = segments_match(r.segments, names);
}

std::vector<std::string> ignore_rules::unmatched(const std::vector<bool>& matched) const {
  std::vector<std::string> patterns;
  for (std::size_t i = 0; i < typed_.size(); ++i)
    if (i >= matched.size() || !matched[i])
      patterns.push_back(typed_[i]);
  return patterns;
}

bool ignore_rules::excludes_path(std::string_view path, bool is_folder) const {
  for (auto slash = path.find('/'); slash != std::string_view::npos; slash = path.find('/', slash + 1))
    if (excludes(path.substr(0, slash), true))
      return true;
  return excludes(path, is_folder);
}

bool ignore_rules::excludes(std::string_view path, bool is_folder) const {
  const auto names = slash_separated(path);
  const auto last = std::find_if(rules_.rbegin(), rules_.rend(), [&](const rule& r) {
    return (is_folder || !r.folders_only) && segments_match(r.segments, names);
  });
  return last != rules_.rend() && !last->negated;
}

} // namespace weir
