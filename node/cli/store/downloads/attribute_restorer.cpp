#include "node/cli/store/downloads/attribute_restorer.hpp"

#include "node/cli/support/shared.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <array>

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace weir::cli {

namespace {

constexpr const char* access_acl_name = "system.posix_acl_access";

/// With an ACL, the group bits of the mode are its mask. Without it they would give the group the rights of any user in
/// it.
mode_t mode_without_acl(mode_t mode, const extra_attributes& extra) {
  constexpr std::size_t header_size = 4, entry_size = 8; // an entry starts with a tag and the rights, 16 bits each
  constexpr char owning_group_tag = 4;
  const auto acl = extra.xattrs.find(access_acl_name);
  if (acl == extra.xattrs.end())
    return mode;
  mode_t rights = 0;
  for (auto at = header_size; at + entry_size <= acl->second.size(); at += entry_size)
    if (acl->second[at] == owning_group_tag)
      rights = static_cast<unsigned char>(acl->second[at + 2]) & 7U;
  return mode & (~mode_t{S_IRWXG} | rights << 3U);
}

std::array<timespec, 2> times_for(const unixfs::timestamp& mtime) {
  return {{{0, UTIME_OMIT}, {mtime.seconds, static_cast<long>(mtime.nanoseconds)}}};
}

bool has_attributes(const std::string& path, const struct stat& local, const tree_entry& file, bool with_owner) {
  const auto& mode = file.attributes.mode;
  const auto& mtime = file.attributes.mtime;
  const auto extra = extra_of(file);
  if ((mode && *mode != (local.st_mode & ALLPERMS))
      || (mtime && (mtime->seconds != local.st_mtim.tv_sec || mtime->nanoseconds != local.st_mtim.tv_nsec))
      || (with_owner && extra.uid && (extra.uid != local.st_uid || extra.gid != local.st_gid)))
    return false;
  if (extra.xattrs.empty())
    return true;
  const auto present = extra_attributes::parse(read_extra_attributes(path, local).text).value_or({});
  return std::ranges::includes(present.xattrs, extra.xattrs);
}

} // namespace

/// An open file or folder, or else a symbolic link.
struct attribute_restorer::target {
  int descriptor = AT_FDCWD;
  const char* link = "";
};

struct attribute_restorer::applied {
  extra_attributes extra;
  bool has_owner = false, has_acl = false;
};

extra_attributes extra_of(const tree_entry& entry) {
  return extra_attributes::parse(entry.extra).value_or({});
}

/// The inode's number alone could be that of another disk or of an earlier file.
std::string hard_link_key(const tree_entry& entry) {
  auto extra = extra_of(entry);
  if (!extra.inode || entry.cid.empty() || entry.type == entry_type::folder)
    return {};
  extra.top = entry.attributes;
  return entry.cid + (entry.type == entry_type::link ? " link " : " ") + extra.text();
}

status write_sparse(int descriptor, bytes_view data, std::uint64_t offset, const std::filesystem::path& path) {
  constexpr std::uint64_t block_size = 4096;
  std::size_t unwritten = 0;
  for (std::size_t at = 0, size = 0; at < data.size(); at += size) {
    size = std::min(data.size() - at, block_size - (offset + at) % block_size);
    if (std::ranges::any_of(data.subspan(at, size), std::identity{}))
      continue;
    WEIR_CHECK(write_all_at(descriptor, data.subspan(unwritten, at - unwritten), offset + unwritten, path));
    unwritten = at + size;
  }
  return unwritten < data.size() ? write_all_at(descriptor, data.subspan(unwritten), offset + unwritten, path)
                                 : cut_file(descriptor, offset + data.size(), path);
}

void attribute_restorer::protect(int descriptor, const tree_entry& entry) {
  const mode_t own = entry.type == entry_type::folder ? S_IRWXU : S_IRUSR | S_IWUSR;
  if (const auto& mode = entry.attributes.mode) // other users cannot replace anything in it before `apply`
    (void)!::fchmod(descriptor, (mode_without_acl(*mode, extra_of(entry)) & 0755) | own);
}

attribute_restorer::applied attribute_restorer::apply_extra(const target& to, const tree_entry& entry) {
  constexpr int flags = AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW;
  auto parsed = extra_attributes::parse(entry.extra);
  if (!parsed) {
    note_dropped("malformed attributes", entry);
    return {};
  }
  applied done{*std::move(parsed)};
  if (const auto& uid = done.extra.uid, &gid = done.extra.gid; uid && gid) {
    struct stat now {};
    done.has_owner = (::fstatat(to.descriptor, to.link, &now, flags) == 0 && now.st_uid == uid && now.st_gid == gid)
                     || (restores_all_ && ::fchownat(to.descriptor, to.link, *uid, *gid, flags) == 0);
    if (!done.has_owner)
      note_optional("owners", entry);
  }
  bool lacks_user = false, lacks_other = false;
  // Backwards, because an ACL can take away the right to set the `user.` attributes.
  for (auto next = done.extra.xattrs.rbegin(); next != done.extra.xattrs.rend(); ++next) {
    const auto& [name, value] = *next;
    const bool is_user = name.starts_with("user.");
    const bool is_set = (is_user || restores_all_)
                        && (*to.link == '\0' ? ::fsetxattr(to.descriptor, name.c_str(), value.data(), value.size(), 0)
                                             : ::lsetxattr(to.link, name.c_str(), value.data(), value.size(), 0))
                               == 0;
    (is_user ? lacks_user : lacks_other) |= !is_set;
    done.has_acl |= is_set && name == access_acl_name;
  }
  if (lacks_user)
    note_dropped("`user.` attributes", entry);
  if (lacks_other)
    note_optional("ACLs or system attributes", entry);
  return done;
}

void attribute_restorer::apply(int descriptor, const tree_entry& entry) {
  constexpr mode_t set_id_bits = S_ISUID | S_ISGID;
  const auto done = apply_extra({descriptor}, entry);
  if (entry.attributes.mode) {
    auto mode = done.has_acl ? *entry.attributes.mode : mode_without_acl(*entry.attributes.mode, done.extra);
    if ((mode & set_id_bits) != 0 && !(restores_all_ && done.has_owner)) { // they would grant the caller's rights
      mode &= ~set_id_bits;
      done.extra.uid ? note_optional("set-id bits", entry) : note_dropped("set-id bits", entry);
    }
    if (entry.type == entry_type::folder && !restores_all_ && (mode & S_IRWXU) != S_IRWXU) {
      mode |= S_IRWXU;
      note_optional("read-only modes of folders", entry);
    }
    if (::fchmod(descriptor, mode) != 0)
      note_dropped("modes", entry);
  }
  if (const auto& mtime = entry.attributes.mtime; mtime && ::futimens(descriptor, times_for(*mtime).data()) != 0)
    note_dropped("times", entry);
}

void attribute_restorer::repair(const std::filesystem::path& path, const tree_entry& file) {
  struct stat local {};
  if (::lstat(path.c_str(), &local) != 0 || !S_ISREG(local.st_mode) || has_attributes(path, local, file, restores_all_))
    return;
  if (file.attributes.mode && (local.st_mode & S_IRUSR) == 0)
    ::fchmodat(AT_FDCWD, path.c_str(), S_IRUSR, AT_SYMLINK_NOFOLLOW);
  const auto opened = open_descriptor(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  if (!opened)
    return note_dropped("attributes of files that cannot be opened", file);
  protect(opened->get(), file);
  apply(opened->get(), file);
}

void attribute_restorer::apply_to_link(const std::filesystem::path& path, const tree_entry& link) {
  apply_extra({.link = path.c_str()}, link);
  if (const auto& mtime = link.attributes.mtime;
      mtime && ::utimensat(AT_FDCWD, path.c_str(), times_for(*mtime).data(), AT_SYMLINK_NOFOLLOW) != 0)
    note_dropped("times", link);
}

void attribute_restorer::note_optional(const std::string& what, const tree_entry& entry) {
  note_dropped(what + (restores_all_ ? " (refused by the system)" : " (see --all-attributes)"), entry);
}

void attribute_restorer::note_dropped(const std::string& what, const tree_entry& entry) {
  const std::lock_guard lock{mutex_};
  if (auto& paths = dropped_[what]; paths.count++ == 0)
    paths.example = entry.path.empty() ? entry.name : entry.path;
}

std::vector<std::string> attribute_restorer::warnings() const {
  const std::lock_guard lock{mutex_};
  std::vector<std::string> lines(dropped_.size());
  std::ranges::transform(dropped_, lines.begin(), [](const auto& kind) {
    return "warning: not restored for " + counted(kind.second.count, "path") + ", such as '"
           + printable(kind.second.example) + "': " + kind.first + ".";
  });
  return lines;
}

} // namespace weir::cli
