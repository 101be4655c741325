#include "node/cli/store/downloads/output.hpp"

#include "messages/types/ids.hpp"

#include <cerrno>
#include <mutex>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr int most_links = 40; // as the kernel follows

/// Where a link leads, also when nothing is there yet.
fs::path followed(fs::path path) {
  std::error_code none;
  for (int links = 0; links < most_links && fs::is_symlink(path, none); ++links)
    path = path.parent_path() / fs::read_symlink(path, none);
  return path;
}

/// Each way but the last is atomic, and each is missing on some file system. exFAT through FUSE has only the last.
/// Returns 0 or the error number.
int rename_without_replacing(int folder, const char* part, const char* name) {
  if (::renameat2(folder, part, folder, name, RENAME_NOREPLACE) == 0)
    return 0;
  if (errno != EEXIST && ::linkat(folder, part, folder, name, 0) == 0) {
    ::unlinkat(folder, part, 0);
    return 0;
  }
  if (errno == EEXIST)
    return EEXIST;
  static std::mutex one_at_a_time;
  const std::lock_guard lock{one_at_a_time};
  if (struct stat there{}; ::fstatat(folder, name, &there, AT_SYMLINK_NOFOLLOW) == 0)
    return EEXIST;
  return errno == ENOENT && ::renameat(folder, part, folder, name) == 0 ? 0 : errno;
}

} // namespace

error already_taken(const fs::path& path) {
  return fail(errc::already_exists, "The path already exists. Pass --force to overwrite it.", path.string());
}

result<std::unique_ptr<whole_output>> whole_output::open(const std::string& path, bool force) {
  std::unique_ptr<whole_output> out{new whole_output};
  out->path_ = path;
  if (path == "-") {
    out->fd_ = file_descriptor{::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0)};
    return out;
  }
  struct stat there {};
  if (::stat(path.c_str(), &there) != 0)
    return errno == ENOENT ? begin({followed(path)}, force) : os_error(errno, "The output cannot be written.", path);
  if (S_ISDIR(there.st_mode))
    return fail(errc::already_exists, "The output path is a folder. Name a file in it.", path);
  const bool empty = S_ISREG(there.st_mode) && there.st_size == 0; // as `mktemp` makes it
  if (!force && !empty && (S_ISREG(there.st_mode) || S_ISBLK(there.st_mode)))
    return already_taken(path);
  if (S_ISREG(there.st_mode))
    return begin({followed(path)}, force || empty);
  WEIR_TRY(out->fd_, open_descriptor(path, O_WRONLY | O_NOCTTY));
  return out;
}

result<std::unique_ptr<whole_output>> whole_output::inside(const fs::path& path, bool force) {
  WEIR_CHECK(check_replaceable(path));
  return begin({path}, force);
}

result<std::unique_ptr<whole_output>> whole_output::begin(const output_path& at, bool force) {
  std::unique_ptr<whole_output> out{new whole_output};
  out->path_ = at.path;
  out->folder_ = at.folder;
  out->force_ = force;
  out->part_ = at.name().parent_path() / unfinished_name();
  out->undo_.emplace([folder = at.folder, part = out->part_] { ::unlinkat(folder, part.c_str(), 0); });
  out->fd_ = file_descriptor{::openat(at.folder, out->part_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)};
  if (!out->fd_)
    return at.folder == AT_FDCWD ? os_error(errno, "The file could not be opened.", out->part_)
                                 : os_error(errno, "The file cannot be created.", at.path);
  (void)!::flock(out->fd_.get(), LOCK_EX | LOCK_NB); // `weir get --continue` deletes unfinished files without a lock
  return out;
}

whole_output::~whole_output() {
  if (!part_.empty() && owns_part_)
    ::unlinkat(folder_, part_.c_str(), 0);
}

void whole_output::continue_in(fs::path part, file_descriptor file) {
  ::unlinkat(folder_, part_.c_str(), 0);
  undo_.reset();
  part_ = std::move(part);
  fd_ = std::move(file);
  owns_part_ = false;
}

status whole_output::write(bytes_view data) {
  return write_all(fd_.get(), data, path_);
}

status whole_output::finish() {
  if (part_.empty())
    return {};
  WEIR_CHECK(sync_file(fd_.get(), path_));
  WEIR_CHECK(finish_soon());
  return sync_folder(path_.has_parent_path() ? path_.parent_path() : fs::path{"."});
}

status whole_output::finish_soon() {
  if (part_.empty())
    return {};
  WEIR_CHECK(give_name(folder_, part_, output_path{path_, folder_}.name(), force_));
  part_.clear();
  undo_.reset();
  return {};
}

std::string output_name(const parsed& given) {
  auto name = given.get("output");
  return name == "/dev/stdout" ? "-" : name;
}

status check_output(const parsed& given) {
  const auto out = output_name(given);
  std::error_code none;
  for (const auto& read : given.arguments)
    if (fs::equivalent(read, out, none))
      return fail(errc::usage, "The output must not be the input file. Name another file with -o.", out);
  const bool taken = fs::is_regular_file(out, none) && !fs::is_empty(out, none);
  return given.has("force") || !taken ? status{} : already_taken(out);
}

result<fs::path> waiting_folder(const std::string& output) {
  std::error_code none;
  auto there = fs::status(output, none).type();
  if (output == "-" || (there != fs::file_type::not_found && there != fs::file_type::regular)) {
    auto folder = fs::temp_directory_path(none);
    if (none)
      return os_error(none.value(), "The folder for temporary files does not exist (check TMPDIR)", folder);
    return folder;
  }
  const fs::path path{output};
  return path.has_parent_path() ? path.parent_path() : fs::path{"."};
}

status check_replaceable(const fs::path& path) {
  struct stat there {};
  if (::lstat(path.c_str(), &there) != 0 || S_ISREG(there.st_mode) || S_ISLNK(there.st_mode))
    return {};
  return fail(errc::already_exists,
              S_ISDIR(there.st_mode) ? "A folder is in the way of this file. Move it away."
                                     : "A pipe or device is in the way of this file. Move it away.",
              path.string());
}

std::string unfinished_name() {
  return ".weir-" + make_uuid().substr(24) + ".part";
}

bool is_temporary_name(std::string_view name, std::string_view suffix) {
  constexpr std::string_view prefix = ".weir-";
  constexpr std::size_t digits = 12;
  return name.size() == prefix.size() + digits + suffix.size() && name.starts_with(prefix) && name.ends_with(suffix)
         && name.substr(prefix.size(), digits).find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

status give_name(int folder, const std::string& part, const std::string& name, bool force) {
  int code = 0;
  if (!force)
    code = rename_without_replacing(folder, part.c_str(), name.c_str());
  else if (::renameat(folder, part.c_str(), folder, name.c_str()) != 0)
    code = errno;
  if (code == 0)
    return {};
  return code == EEXIST ? status{already_taken(name)}
                        : status{os_error(code, "The finished file cannot be renamed.", name)};
}

} // namespace weir::cli
