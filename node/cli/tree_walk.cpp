#include "node/cli/tree_walk.hpp"

#include "messages/types/text.hpp"
#include "node/cli/context.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"
#include "storage/support/steady_file.hpp"

#include <algorithm>
#include <cerrno>
#include <dirent.h>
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

struct visitors {
  const file_visitor& visit;
  const flaw_visitor& flaw;
  const entry_filter& skip;
  const data_folder_visitor& data_folder;
  bool like_sync;
};

result<std::vector<std::string>> names_in(const std::string& folder, const std::string& inside, const visitors& who) {
  std::unique_ptr<DIR, int (*)(DIR*)> open{::opendir(folder.c_str()), ::closedir};
  if (!open)
    return unreadable(errno, folder);
  std::vector<std::string> names;
  for (errno = 0; auto* entry = ::readdir(open.get()); errno = 0) {
    std::string name = entry->d_name;
    struct stat about {};
    const bool is_folder = entry->d_type == DT_UNKNOWN && ::lstat((folder + "/" + name).c_str(), &about) == 0
                               ? S_ISDIR(about.st_mode)
                               : entry->d_type == DT_DIR;
    if (name == "." || name == ".." || (who.like_sync && (entry->d_type == DT_SOCK || entry->d_type == DT_FIFO)))
      continue;
    const auto path = inside.empty() ? name : inside + "/" + name;
    if (is_folder && is_data_folder(name, ::dirfd(open.get()))) {
      if (who.data_folder)
        who.data_folder(path);
      continue;
    }
    if (who.skip && who.skip(path, is_folder))
      continue;
    if (who.like_sync || is_utf8(name))
      names.push_back(std::move(name));
    else
      WEIR_CHECK(told(who.flaw, fail(errc::invalid_path,
                                     "The name is not UTF-8; rename or exclude it (convmv renames whole folders).",
                                     printable(folder + "/" + name))));
  }
  if (errno != 0)
    return unreadable(errno, folder);
  std::sort(names.begin(), names.end());
  return names;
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

status visit_one(const std::string& disk, const std::string& inside, std::size_t depth, const visitors& who);

status visit_folder(const std::string& disk, const std::string& inside, std::size_t depth, const visitors& who) {
  if (depth > max_depth)
    return told(who.flaw, fail(errc::too_large, "The folders are nested too deeply.", printable(disk),
                               std::to_string(max_depth)));
  auto names = names_in(disk, inside, who);
  if (!names)
    return told(who.flaw, names.error());
  if (names->empty())
    return who.visit({found_file::kind::empty_folder, disk, inside, 0, {}});
  for (const auto& name : *names)
    WEIR_CHECK(visit_one(disk + "/" + name, inside.empty() ? name : inside + "/" + name, depth + 1, who));
  return {};
}

status visit_one(const std::string& disk, const std::string& inside, std::size_t depth, const visitors& who) {
  struct stat about {};
  // Only what the user named is followed when it is a link.
  auto failed = depth == 0 ? ::stat(disk.c_str(), &about) : ::lstat(disk.c_str(), &about);
  if (failed != 0)
    return depth == 0 ? status{unreadable(errno, disk)} : told(who.flaw, unreadable(errno, disk));
  if (S_ISDIR(about.st_mode))
    return visit_folder(disk, inside, depth, who);
  if (S_ISREG(about.st_mode) && who.flaw && ::faccessat(AT_FDCWD, disk.c_str(), R_OK, AT_EACCESS) != 0)
    return told(who.flaw, unreadable(errno, disk));
  if (S_ISREG(about.st_mode))
    return who.visit(
        {found_file::kind::file, disk, inside, static_cast<std::uint64_t>(about.st_size), {}, is_unsized(disk, about)});
  if (S_ISLNK(about.st_mode)) {
    WEIR_TRY(auto target, link_target(disk));
    if (!who.like_sync && !is_utf8(target))
      return told(who.flaw, fail(errc::invalid_path,
                                 "The target of this link is not UTF-8; use `weir car create` and `weir dag import`.",
                                 printable(disk)));
    return who.visit({found_file::kind::link, disk, inside, 0, target});
  }
  return told(who.flaw, fail(errc::unsupported, "A pipe, socket or device cannot be stored; move or exclude it.",
                             printable(disk)));
}

} // namespace

status walk_tree(const std::string& path, const file_visitor& visit, const flaw_visitor& flaw, const entry_filter& skip,
                 const data_folder_visitor& data_folder, bool like_sync) {
  WEIR_CHECK(check_outside_data_folders(path));
  return visit_one(path, "", 0, {visit, flaw, skip, data_folder, like_sync});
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
