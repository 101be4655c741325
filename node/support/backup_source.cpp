#include "node/support/backup_source.hpp"

#include "storage/import/saved_patterns.hpp"

namespace weir {

std::filesystem::path typed_source(const std::filesystem::path& path) {
  std::filesystem::path typed;
  std::error_code ignored;
  for (const auto& name : path)
    if (name == "..") // of the folder that a link leads to
      typed = std::filesystem::weakly_canonical(typed, ignored).parent_path();
    else if (!name.empty() && name != ".")
      typed /= name;
  return typed;
}

std::string default_backup_name(const std::filesystem::path& source) {
  std::error_code ignored;
  if (source.parent_path() == "/home" || std::filesystem::equivalent(source, expand_pattern("~/"), ignored))
    return "home";
  return source.has_filename() ? source.filename().string() : "root";
}

std::string with_source_spelling(const std::string& pattern, const std::filesystem::path& source) {
  const auto start = saved_mark_size(pattern);
  const auto path = pattern.substr(start), top = (source / "").string();
  if (!path.starts_with('/') || path.starts_with(top))
    return pattern;
  std::error_code ignored;
  for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1))
    if (std::filesystem::equivalent(path.substr(0, slash), source, ignored))
      return pattern.substr(0, start).append(top).append(path, slash + 1);
  return pattern;
}

} // namespace weir
