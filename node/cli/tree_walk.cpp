#include "node/cli/tree_walk.hpp"

#include "messages/types/text.hpp"
#include "node/cli/context.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"
#include "storage/support/steady_file.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace {

constexpr std::size_t max_depth = 256;

error unreadable(int number, const std::string& path) {
  auto e = os_error(number, "The path cannot be read.", path);
  e.value = printable(path);
  return e;
}

/// Who wants to know of all flaws gets this one, and the walk goes on.
status told(const flaw_visitor& flaw, error e) {
  if (!flaw)
    return e;
  flaw(e);
  return {};
}

result<std::string> link_target(const std::string& path) {
  std::string target(4096, '\0');
  auto n = ::readlink(path.c_str(), target.data(), target.size());
  if (n < 0)
    return unreadable(errno, path);
  target.resize(static_cast<std::size_t>(n));
  return target;
}

bool is_unsized(const std::string& path, const struct stat& about) {
  if (about.st_blocks != 0) // saves opening an ordinary file
    return false;
  const auto file = open_descriptor(path, O_RDONLY | O_NONBLOCK);
  return file && has_wrong_size(file->get(), about);
}

struct tree_visit {
  const file_visitor& visit;
  const flaw_visitor& flaw;
  const entry_filter& skip;
  const unstored_visitor& unstored;
  bool like_sync;
  folder_walker walk;

  /// Returns whether the entry at which the walk is counts as one of its folder.
  result<bool> visit_listed() {
    const std::string inside{walk.inside()};
    const auto type = walk.type();
    if (const auto why = type == folder_walker::kind::folder ? walk.why_unstored() : std::nullopt) {
      if (unstored)
        unstored(*why, inside);
      return false;
    }
    if ((like_sync && type == folder_walker::kind::special)
        || (skip && skip(inside, type == folder_walker::kind::folder)))
      return false;
    if (!like_sync && !is_utf8(walk.name())) {
      WEIR_CHECK(told(flaw, fail(errc::invalid_path,
                                 "The name is not UTF-8; rename or exclude it (convmv renames whole folders).",
                                 printable(walk.path()))));
      return false;
    }
    struct stat about {};
    WEIR_CHECK(::lstat(walk.path().c_str(), &about) == 0 ? visit_found(walk.path(), about)
                                                         : told(flaw, unreadable(errno, walk.path())));
    return true;
  }

  status visit_folder(const std::string& disk, const std::string& inside) {
    if (walk.depth() > max_depth)
      return told(flaw, fail(errc::too_large, "The folders are nested too deeply.", printable(disk),
                             std::to_string(max_depth)));
    if (const int failure = walk.enter(); failure != 0)
      return told(flaw, unreadable(failure, disk));
    bool has_entries = false;
    while (walk.next()) {
      WEIR_TRY(const bool counts, visit_listed());
      has_entries = has_entries || counts;
    }
    return has_entries ? status{} : visit({found_file::kind::empty_folder, disk, inside, 0, {}});
  }

  status visit_found(std::string disk, const struct stat& about) {
    std::string inside{walk.inside()};
    if (S_ISDIR(about.st_mode))
      return visit_folder(disk, inside);
    if (S_ISREG(about.st_mode) && flaw && ::faccessat(AT_FDCWD, disk.c_str(), R_OK, AT_EACCESS) != 0)
      return told(flaw, unreadable(errno, disk));
    if (S_ISREG(about.st_mode))
      return visit({found_file::kind::file,
                    disk,
                    inside,
                    static_cast<std::uint64_t>(about.st_size),
                    {},
                    is_unsized(disk, about)});
    if (!S_ISLNK(about.st_mode))
      return told(flaw, fail(errc::unsupported, "A pipe, socket or device cannot be stored; move or exclude it.",
                             printable(disk)));
    WEIR_TRY(auto target, link_target(disk));
    if (!like_sync && !is_utf8(target))
      return told(flaw, fail(errc::invalid_path,
                             "The target of this link is not UTF-8; use `weir car create` and `weir dag import`.",
                             printable(disk)));
    return visit({found_file::kind::link, std::move(disk), std::move(inside), 0, target});
  }
};

} // namespace

status walk_tree(const std::string& path, const file_visitor& visit, const flaw_visitor& flaw, const entry_filter& skip,
                 const unstored_visitor& unstored, bool like_sync) {
  WEIR_CHECK(check_outside_data_folders(path));
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) // only what the user named is followed when it is a link
    return unreadable(errno, path);
  return tree_visit{visit, flaw, skip, unstored, like_sync, folder_walker{path}}.visit_found(path, about);
}

std::string one_line(const std::string& name) {
  std::string out;
  for (char c : name)
    out += c == '\n' ? "\\n" : c == '\t' ? "\\t" : std::string(1, c);
  return printable(out);
}

result<std::string> content_name(const std::string& path) {
  std::error_code wrong;
  auto whole = std::filesystem::weakly_canonical(path, wrong);
  auto name = wrong ? std::filesystem::path{path}.filename().string() : whole.filename().string();
  // "link" is what the user called it, even where it leads elsewhere.
  if (auto typed = std::filesystem::path{path}.filename().string(); !typed.empty() && typed != "." && typed != "..")
    name = typed;
  if (!is_utf8(name))
    return fail(errc::invalid_path, "The name is not UTF-8; rename it.", printable(path));
  return name.empty() ? std::string{"content"} : one_line(name);
}

} // namespace weir::cli
