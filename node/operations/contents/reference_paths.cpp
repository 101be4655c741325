#include "node/operations/contents/reference_paths.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::api {

namespace fs = std::filesystem;

namespace {

bool below_a_root(std::string_view roots, const fs::path& path) {
  while (!roots.empty()) {
    const auto root = roots.substr(0, roots.find(':'));
    roots.remove_prefix(std::min(root.size() + 1, roots.size()));
    const auto inside = path.lexically_relative(root);
    if (!inside.empty() && *inside.begin() != "..")
      return true;
  }
  return false;
}

} // namespace

result<std::string> allowed_reference(std::string_view roots, const std::string& file) {
  const fs::path given{file};
  if (!given.is_absolute() || file.find('\0') != file.npos)
    return fail(errc::invalid_argument, "`file` must be an absolute path.", file);
  if (roots.empty())
    return fail(errc::forbidden, "This node adds no files by reference. Start it with --reference-root to allow that.",
                file);
  const auto gone = fail(errc::not_found, "The file does not exist on the node's machine.", file);
  std::error_code code;
  const auto folder = fs::canonical(given.parent_path(), code);
  if (code)
    return gone;
  const auto path = folder / given.filename();
  if (!below_a_root(roots, path) || given.filename() == "..")
    return fail(errc::forbidden, "The file is not under a --reference-root folder of the node.", file);
  switch (fs::symlink_status(path, code).type()) {
  case fs::file_type::regular:
    return path.string();
  case fs::file_type::symlink:
    return fail(errc::invalid_argument, "The path is a symbolic link. Name the file itself.", file);
  case fs::file_type::none:
  case fs::file_type::not_found:
    return gone;
  default:
    return fail(errc::invalid_argument, "Only a regular file can be added by reference.", file);
  }
}

} // namespace weir::api
