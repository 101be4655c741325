// weir mount: a data set or a collection as a read-only FUSE file system.
#include "actors/collections/folder_sync/mount_table.hpp"
#include "node/cli/datasets/collection_files.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/datasets/dataset_files.hpp"
#include "node/cli/support/run_program.hpp"
#include "node/support/backup_source.hpp"
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/support/file.hpp"
#include "storage/support/lru_cache.hpp"

#include <algorithm>
#include <filesystem>

#define FUSE_USE_VERSION 31
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <sys/mount.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace weir::cli {

namespace mount_command {

/// The kernel asks for 128 KiB at a time, but a leaf of 1 MiB is the least that can be verified.
constexpr std::uint64_t window_size = 4 << 20;
constexpr std::size_t max_windows = 8;

/// The loop has one thread, so nothing here needs a lock.
class mounted_dataset {
public:
  mounted_dataset(context& c, opened_dataset set) : c_{c}, set_{std::move(set)} {}

  static mounted_dataset& current() { return *static_cast<mounted_dataset*>(fuse_get_context()->private_data); }

  int attributes(const char* path, struct stat* info) {
    const auto entry = set_.files->find(path_of(path));
    if (entry)
      *info = stat_of(*entry);
    return entry ? 0 : error_number(entry.error());
  }

  int link_target(const char* path, char* out, std::size_t size) {
    const auto entry = set_.files->find(path_of(path));
    if (entry)
      out[datasets::unescape_name(entry->target).copy(out, size - 1)] = '\0';
    return entry ? 0 : error_number(entry.error());
  }

  int list(const char* path, void* out, fuse_fill_dir_t fill) {
    for (const char* name : {".", ".."})
      fill(out, name, nullptr, 0, fuse_fill_dir_flags{});
    const auto listed = set_.files->list(path_of(path), false, [&](const dataset_file& entry) {
      const auto info = stat_of(entry);
      const bool full =
          fill(out, datasets::unescape_name(datasets::name_of(entry.path)).c_str(), &info, 0, FUSE_FILL_DIR_PLUS) != 0;
      return full ? status{fail(errc::too_large, "The folder's listing does not fit into memory.")} : status{};
    });
    return listed ? 0 : error_number(listed.error());
  }

  /// The handle is the size of the file.
  int open(const char* path, fuse_file_info* file) {
    const auto entry = set_.files->find(path_of(path));
    file->fh = entry ? entry->size : 0;
    file->keep_cache = 1;
    return entry ? 0 : error_number(entry.error());
  }

  int read(const char* path, char* out, std::uint64_t size, std::uint64_t offset, std::uint64_t file_size) {
    std::uint64_t done = 0;
    while (done < size && offset + done < file_size) {
      const auto at = offset + done;
      const auto loaded = load(path_of(path), at - at % window_size, file_size);
      if (!loaded)
        return error_number(loaded.error());
      done += loaded->copy(out + done, size - done, at % window_size);
    }
    return static_cast<int>(done);
  }

private:
  std::string path_of(const char* mounted) const { return set_.path + datasets::escape_name(mounted); }

  /// Returns the bytes of the window, which are valid until the next call.
  result<std::string_view> load(const std::string& path, std::uint64_t offset, std::uint64_t file_size) {
    const auto key = std::to_string(offset) + " " + path;
    if (const auto* found = windows_.find(key))
      return std::string_view{*found};
    std::string made;
    const auto length = std::min(window_size, file_size - offset);
    WEIR_CHECK(set_.files->read(path, offset, length, [&made](bytes_view data) {
      made += as_text(data);
      return status{};
    }));
    if (made.size() != length)
      return fail(errc::changed, "The file has changed since it was opened.", path);
    return std::string_view{windows_.put(key, std::move(made))};
  }

  static struct stat stat_of(const dataset_file& entry) {
    struct stat info {};
    info.st_mode = entry.type == "dir" ? S_IFDIR | 0555 : entry.type == "symlink" ? S_IFLNK | 0777 : S_IFREG | 0444;
    if (entry.attributes.mode)
      info.st_mode = (info.st_mode & S_IFMT) | (*entry.attributes.mode & 01777);
    if (const auto& time = entry.attributes.mtime)
      info.st_mtim = {time->seconds, time->nanoseconds};
    info.st_nlink = 1;
    info.st_size = static_cast<off_t>(entry.type == "file" ? entry.size : datasets::unescape_name(entry.target).size());
    info.st_blocks = (info.st_size + 511) / 512;
    info.st_uid = ::getuid();
    info.st_gid = ::getgid();
    return info;
  }

  int error_number(const error& e) {
    if (e.code == errc::not_found)
      return -ENOENT;
    c_.note(to_string(e));
    return -EIO;
  }

  context& c_;
  opened_dataset set_;
  lru_cache<std::string, std::string> windows_{max_windows};
};

fuse_operations operations() {
  fuse_operations ops{};
  ops.getattr = [](const char* path, struct stat* info, fuse_file_info*) {
    return mounted_dataset::current().attributes(path, info);
  };
  ops.readlink = [](const char* path, char* out, std::size_t size) {
    return mounted_dataset::current().link_target(path, out, size);
  };
  ops.readdir = [](const char* path, void* out, fuse_fill_dir_t fill, off_t, fuse_file_info*, fuse_readdir_flags) {
    return mounted_dataset::current().list(path, out, fill);
  };
  ops.open = [](const char* path, fuse_file_info* file) { return mounted_dataset::current().open(path, file); };
  ops.read = [](const char* path, char* out, std::size_t size, off_t offset, fuse_file_info* file) {
    return mounted_dataset::current().read(path, out, size, static_cast<std::uint64_t>(offset), file->fh);
  };
  return ops;
}

/// A data set wins over a collection of its name, and so does a DNSLink domain.
result<opened_dataset> open_mounted(context& c) {
  auto set = open_dataset(c, c.argument(0));
  const auto top = set ? set->files->find(set->path) : set.error();
  if (top || !chosen_providers(c).empty() || c.given().has("ipni") || c.argument(0).starts_with('/'))
    return set;
  auto name = resolve_name(c, c.argument(0), {.prefer = "collection"});
  if (name && name->kind == "collection")
    return open_collection_files(c, *std::move(name));
  return !name && name.error().code == errc::invalid_argument ? name.error() : top.error();
}

/// A killed `weir mount` leaves its mount behind, which answers nothing.
status remove_dead_mount(context& c, const std::string& folder) {
  const auto opened = file_descriptor{::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  struct statfs disk {};
  if ((opened && ::fstatfs(opened.get(), &disk) == 0) || errno != ENOTCONN)
    return {};
  std::error_code ignored;
  const auto path = typed_source(std::filesystem::absolute(folder, ignored));
  const weir::folder_sync::mount_table mounts{path.parent_path().string(), {}};
  const bool is_own = mounts.left_out(path.filename().string() + "/") == weir::folder_sync::remark::own_mount;
  if (!is_own || (::umount2(path.c_str(), MNT_DETACH) != 0 && !succeeds({"fusermount3", "-uz", path.string()})))
    return fail(errc::precondition, "A dead mount is in the way. Remove it with `fusermount3 -u DIR`.", folder);
  c.note("Removed the dead mount of an earlier `weir mount`.");
  return {};
}

result<int> mount(context& c) {
  const auto& folder = c.argument(1);
  WEIR_CHECK(remove_dead_mount(c, folder));
  if (std::error_code code; !std::filesystem::is_directory(folder, code) || !std::filesystem::is_empty(folder, code))
    return fail(errc::invalid_argument, "The mount point must be an empty folder.", folder);
  WEIR_TRY(auto set, open_mounted(c));
  WEIR_TRY(const auto top, set.files->find(set.path));
  if (top.type != "dir")
    return fail(errc::invalid_path, "Only a folder can be mounted.", set.path);
  mounted_dataset mounted{c, std::move(set)};

  std::string program = "weir",
              options = "-oro,default_permissions,fsname=weir,subtype=weir,entry_timeout=60,attr_timeout=60";
  char* words[] = {program.data(), options.data()};
  fuse_args arguments{2, words, 0};
  const auto ops = operations();
  const std::unique_ptr<fuse, void (*)(fuse*)> session{fuse_new(&arguments, &ops, sizeof ops, &mounted), fuse_destroy};
  fuse_opt_free_args(&arguments);
  if (!session || fuse_mount(session.get(), folder.c_str()) != 0)
    return fail(errc::unsupported, "FUSE could not mount the folder. It needs /dev/fuse and the package fuse3.",
                folder);
  fuse_set_signal_handlers(fuse_get_session(session.get()));
  json::value answer{.type = json::value::kind::object};
  answer.members.emplace_back("mounted", json::value{json::value::kind::string, false, folder, {}});
  c.print(answer, "Mounted at " + folder + ". Press Ctrl-C to unmount.");
  c.out().flush();
  const int outcome = fuse_loop(session.get());
  fuse_remove_signal_handlers(fuse_get_session(session.get()));
  fuse_unmount(session.get());
  return outcome < 0 ? result<int>{fail(errc::io, "The FUSE session failed.", folder)} : 0;
}

} // namespace mount_command

std::vector<command> mount_commands() {
  return {{"mount NAME[@TIME][/PATH] DIR",
           "Show a collection or a data set as a read-only file system until you interrupt the command.", "survey mnt/",
           mount_command::mount, dataset_source_options()}};
}

} // namespace weir::cli
