#include "node/cli/tree_compare.hpp"

#include "storage/support/file.hpp"

#include <algorithm>
#include <set>

#include <fcntl.h>

namespace weir::cli {

namespace {

result<bool> same_file_contents(const std::filesystem::path& a, const std::filesystem::path& b) {
  constexpr std::size_t chunk = std::size_t{1} << 16;
  WEIR_TRY(auto first, open_descriptor(a, O_RDONLY));
  WEIR_TRY(auto second, open_descriptor(b, O_RDONLY));
  bytes left(chunk), right(chunk);
  for (std::uint64_t offset = 0;; offset += chunk) {
    WEIR_TRY(auto left_size, read_at(first.get(), left, offset, a));
    WEIR_TRY(auto right_size, read_at(second.get(), right, offset, b));
    if (!std::ranges::equal(std::span{left}.first(left_size), std::span{right}.first(right_size)))
      return false;
    if (left_size < chunk)
      return true;
  }
}

std::set<std::filesystem::path> entry_names(const std::filesystem::path& folder) {
  std::set<std::filesystem::path> names;
  for (const auto& entry : std::filesystem::directory_iterator{folder})
    names.insert(entry.path().filename());
  return names;
}

/// Compares one entry, and a folder by its names only.
result<bool> same_entry(const std::filesystem::path& a, const std::filesystem::path& b) {
  namespace fs = std::filesystem;
  const auto type = fs::symlink_status(a).type();
  if (type != fs::symlink_status(b).type())
    return false;
  if (type == fs::file_type::directory)
    return entry_names(a) == entry_names(b);
  if (type == fs::file_type::symlink)
    return fs::read_symlink(a).native() == fs::read_symlink(b).native();
  return same_file_contents(a, b);
}

status require_same_entry(const std::filesystem::path& a, const std::filesystem::path& b) {
  WEIR_TRY(auto same, same_entry(a, b));
  if (!same)
    return fail(errc::corrupt, "The copy differs from the original.", a.string());
  return {};
}

} // namespace

status compare_trees(const std::filesystem::path& original, const std::filesystem::path& copy) {
  namespace fs = std::filesystem;
  try {
    WEIR_CHECK(require_same_entry(original, copy));
    if (fs::is_directory(fs::symlink_status(original)))
      for (const auto& entry : fs::recursive_directory_iterator{original})
        WEIR_CHECK(require_same_entry(entry.path(), copy / entry.path().lexically_relative(original)));
    return {};
  } catch (const fs::filesystem_error& e) {
    return os_error(e.code().value(), "The trees cannot be compared", e.path1());
  }
}

} // namespace weir::cli
