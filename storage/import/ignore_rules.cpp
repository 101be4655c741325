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

/// After a mismatch, the last "**" takes one more name.
bool segments_match(const std::vector<std::string>& pattern, const std::vector<std::string>& names) {
  std::size_t next = 0, retry_segment = SIZE_MAX, retry_name = 0;
  for (std::size_t name = 0; name < names.size();) {
    if (next < pattern.size() && pattern[next] == "**") {
      retry_segment = ++next;
      retry_name = name;
    } else if (next < pattern.size() && ::fnmatch(pattern[next].c_str(), names[name].c_str(), 0) == 0) {
      ++next;
      ++name;
    } else if (retry_segment == SIZE_MAX) {
      return false;
    } else {
      next = retry_segment;
      name = ++retry_name;
    }
  }
  while (next < pattern.size() && pattern[next] == "**")
    ++next;
  return next == pattern.size();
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

/// What is left of an absolute pattern whose wildcards match the path of `root` itself. Each starts with a slash. With
/// `needs_text`, stars alone do not match that path, because `/*/build` in a .gitignore is relative to the folder.
std::vector<std::string> patterns_below(const std::string& pattern, const std::string& root, bool needs_text) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  const auto typed = fs::absolute(root, ignored).lexically_normal();
  const auto names = slash_separated(typed.string());
  const auto real_names = slash_separated(fs::weakly_canonical(typed, ignored).string());
  const auto all = slash_separated(pattern);
  std::vector<std::string> found, head;
  if (names.empty())
    found.push_back(pattern);
  for (std::size_t i = 0; i + 1 < all.size(); ++i) {
    head.push_back(all[i]);
    needs_text = needs_text && all[i].find_first_not_of('*') == std::string::npos;
    if (needs_text || (!segments_match(head, names) && (real_names.empty() || !segments_match(head, real_names))))
      continue;
    auto& rest = found.emplace_back();
    for (auto next = all[i] == "**" ? i : i + 1; next < all.size(); ++next)
      rest.append("/").append(all[next]);
    rest.append(pattern.ends_with('/') ? "/" : "");
  }
  return found;
}

/// Borg matches from the start of the path that it was given, which is the absolute one without its first slash, or
/// else a relative one. `sh:` with a slash at its end keeps the folder itself.
std::vector<std::string> borg_patterns_below(std::string pattern, bool is_prefix, const std::string& root) {
  pattern.erase(pattern.find_last_not_of(is_prefix ? " /" : " ") + 1);
  pattern.erase(0, pattern.starts_with("./") ? 2 : 0);
  if (pattern.empty())
    return {};
  const auto glob = is_prefix ? literal_pattern(pattern) : pattern + (pattern.ends_with('/') ? "*" : "");
  auto found = patterns_below("/" + glob, root, false);
  if (found.empty() && !glob.starts_with('/'))
    found.push_back("/" + glob);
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

std::string with_escaped(std::string_view path, std::string_view characters) {
  std::string pattern;
  for (const char c : path)
    pattern.append(characters.find(c) != std::string_view::npos ? "\\" : "").push_back(c);
  return pattern;
}

} // namespace

std::size_t pattern_mark_size(std::string_view line) {
  const std::size_t sign = line.starts_with('!') ? 1 : line.starts_with("- ") ? 2 : 0;
  return sign + (line.substr(sign).starts_with("sh:") || line.substr(sign).starts_with("pp:") ? 3 : 0);
}

std::string literal_pattern(std::string_view path) {
  return with_escaped(path, "*?[\\ ");
}

std::string expand_pattern(std::string_view line) {
  constexpr std::string_view name_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  std::string text{line};
  const auto start = pattern_mark_size(line);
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
  constexpr std::string_view special = "*?[]\\";
  const auto& last = made.segments.back();
  made.prefix = last.substr(0, last.find_first_of(special));
  made.suffix = last.substr(last.find_last_of(special) + 1);
  (made.prefix == last ? by_last_name_[last] : with_wildcards_).push_back(rules_.size());
  rules_.push_back(std::move(made));
}

void ignore_rules::add_spelling(const std::string& mark, const std::string& pattern, const std::string& root) {
  const std::string negation = mark.starts_with('!') ? "!" : "";
  const auto expanded = expand_pattern(pattern);
  if (mark.ends_with(':')) {
    for (const auto& below : borg_patterns_below(expanded, mark.ends_with("pp:"), root))
      add(negation + below);
    return;
  }
  if (mark == "- " && pattern.find_first_not_of(' ') != std::string::npos) // only a slash at its start anchors it
    add((pattern.starts_with('/') ? "" : "**/") + pattern);
  auto paths = paths_below(expanded, root);
  if (expanded != pattern && (pattern.starts_with('/') || !expanded.starts_with('/')))
    add(negation + expanded);
  if (expanded.starts_with('/') && paths.empty())
    paths = patterns_below(expanded, root, true);
  for (const auto& path : paths) {
    std::error_code ignored; // brackets are plain characters in a name that the shell has completed
    const bool exists = std::filesystem::exists(root + path, ignored);
    add(negation + (exists ? with_escaped(path, "[\\") : path));
  }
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
  const std::string mark{line.substr(0, pattern_mark_size(line))}, pattern{line.substr(mark.size())};
  add_spelling(mark, pattern, root);
  if (!is_utf8(pattern)) {
    add(latin1_to_utf8(line));
    add_spelling(mark, latin1_to_utf8(pattern), root);
  }
  for (auto i = first; i < rules_.size(); ++i)
    rules_[i].typed = typed_.size();
  typed_.emplace_back(line);
  return {};
}

template <class Visit>
void ignore_rules::each_match(std::string_view path, bool is_folder, Visit visit) const {
  const auto names = rules_.empty() ? std::vector<std::string>{} : slash_separated(path);
  if (names.empty())
    return;
  const auto& name = names.back();
  const auto compare = [&](std::size_t index) {
    const auto& r = rules_[index];
    if (name.starts_with(r.prefix) && name.ends_with(r.suffix) && (is_folder || !r.folders_only)
        && segments_match(r.segments, names))
      visit(index);
  };
  if (const auto named = by_last_name_.find(name); named != by_last_name_.end())
    std::ranges::for_each(named->second, compare);
  std::ranges::for_each(with_wildcards_, compare);
}

void ignore_rules::mark_matches(std::string_view path, bool is_folder, std::vector<bool>& matched) const {
  if (typed_.empty())
    return;
  matched.resize(typed_.size());
  each_match(path, is_folder, [&](std::size_t index) {
    if (rules_[index].typed < matched.size())
      matched[rules_[index].typed] = true;
  });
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
  std::size_t after_last = 0;
  each_match(path, is_folder, [&after_last](std::size_t index) { after_last = std::max(after_last, index + 1); });
  return after_last != 0 && !rules_[after_last - 1].negated;
}

} // namespace weir
