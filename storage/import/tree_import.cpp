#include "storage/import/tree_import.hpp"

#include "storage/import/file_intake.hpp"
#include "storage/import/file_prefetcher.hpp"
#include "storage/import/named_source.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <cerrno>
#include <climits>

#include <fcntl.h>
#include <unistd.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

/// The way to what is being read, as a folder's descriptor and a name in it:
/// the kernel need not walk the whole path for each file.
struct source_name {
  int folder = AT_FDCWD;
  const char* name = nullptr;
  const std::string& path; ///< whole, for people
};

/// Without a note of the reading, which would write each inode: that is for its owner only.
int open_in(const source_name& at) {
  constexpr int how = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;
  int fd = ::openat(at.folder, at.name, how | O_NOATIME);
  return fd < 0 && errno == EPERM ? ::openat(at.folder, at.name, how) : fd;
}

/// What a name is now, and open if it was listed as a regular file. Nothing else is opened: a device might do
/// something.
result<file_descriptor> look_at(const source_name& at, bool regular, struct stat& info) {
  file_descriptor file{regular ? open_in(at) : -1};
  if (regular && !file && errno != ELOOP && errno != ENXIO)
    return os_error(errno, "The file could not be read", at.path);
  if ((file ? ::fstat(file.get(), &info) : ::fstatat(at.folder, at.name, &info, AT_SYMLINK_NOFOLLOW)) < 0)
    return os_error(errno, "The file could not be read", at.path);
  return file;
}

result<std::string> target_of(const source_name& at) {
  std::string target(PATH_MAX, '\0');
  auto size = ::readlinkat(at.folder, at.name, target.data(), target.size());
  if (size < 0)
    return os_error(errno, "The symbolic link could not be read", at.path);
  target.resize(static_cast<std::size_t>(size));
  return target;
}

walker_options walker_options_of(const tree_import_options& options) {
  if (options.hidden && options.excluded.empty())
    return {};
  return {[&options](const std::string& inside, bool is_folder) {
    return (!options.hidden && inside[inside.rfind('/') + 1] == '.')
           || (!options.excluded.empty() && options.excluded.excludes(inside, is_folder));
  }};
}

/// Visits what is no folder, with whether it or a folder above is hidden. It passes over what cannot be listed.
void each_leaf(const fs::path& named, std::size_t max_depth,
               const std::function<void(const folder_walker&, bool)>& visit) {
  folder_walker walk{resolve_source(named).value_or(named_source{}).path};
  if (walk.enter() == ENOTDIR)
    visit(walk, false);
  while (walk.depth() > 0) {
    if (!walk.next())
      continue;
    if (walk.type() != folder_walker::kind::folder)
      visit(walk, walk.inside().starts_with('.') || walk.inside().contains("/."));
    else if (walk.depth() <= max_depth && !walk.why_unstored())
      std::ignore = walk.enter();
  }
}

class folder_importer {
public:
  folder_importer(const std::string& source, block_sink& sink, const tree_import_options& o)
      : options_{o}, walk_{source, walker_options_of(o)}, tree_{sink, o.how, o.limits}, prefetcher_{o.not_this},
        files_{sink, o,
               [this](const std::string& path, const auto& made) { return tree_.add(walk_.inside(path), made); },
               [this] { prefetcher_.missed(walk_); }} {}

  result<unixfs::imported> run(const struct stat& info) {
    WEIR_CHECK(enter());
    WEIR_CHECK(tree_.add_directory("", attributes_of(info, options_)));
    WEIR_CHECK(add_all_here());
    return tree_.finish();
  }

private:
  std::string_view inside() const { return walk_.inside(); }

  status enter() {
    const int failure = walk_.enter();
    return failure == 0 ? status{} : os_error(failure, "The folder could not be listed", walk_.path());
  }

  status add_all_here() {
    while (walk_.next()) {
      if (!here_) {
        WEIR_TRY(here_, open_descriptor(walk_.folder() + "/", O_RDONLY | O_DIRECTORY));
      }
      prefetcher_.reached(walk_.position());
      WEIR_CHECK(add({here_.get(), walk_.name(), walk_.path()}));
    }
    here_.close();
    return files_.flush();
  }

  status add(const source_name& at) {
    struct stat info;
    WEIR_TRY(auto file, look_at(at, walk_.type() == folder_walker::kind::file, info));
    if (options_.not_this == std::pair{info.st_dev, info.st_ino}) {
      if (options_.on_passed_over)
        options_.on_passed_over(at.path);
      return {};
    }
    if (file && S_ISREG(info.st_mode))
      return files_.add({file.get(), at.path, info});
    WEIR_CHECK(files_.flush());
    if (S_ISDIR(info.st_mode))
      return add_folder(info);
    if (!S_ISLNK(info.st_mode))
      return fail(errc::unsupported, "The path is not a regular file, a folder or a symbolic link.", at.path);
    WEIR_TRY(auto target, target_of(at));
    return tree_.add_symlink(inside(), target, attributes_of(info, options_));
  }

  status add_folder(const struct stat& info) {
    if (const auto why = walk_.why_unstored()) {
      if (options_.on_left_out)
        options_.on_left_out(unstored_folder_note(*why, walk_.path()));
      return {};
    }
    WEIR_CHECK(enter());
    here_.close();
    WEIR_CHECK(tree_.add_directory(inside(), attributes_of(info, options_)));
    WEIR_CHECK(add_all_here());
    return tree_.close_directory(inside());
  }

  const tree_import_options& options_;
  folder_walker walk_;
  file_descriptor here_; ///< the folder that the walk is in; those above are not open: a tree can be deep
  unixfs::directory_builder tree_;
  file_prefetcher prefetcher_;
  file_intake files_;
};

result<unixfs::imported> import_file(const source_name& at, block_sink& sink, const tree_import_options& options) {
  struct stat info;
  WEIR_TRY(auto file, look_at(at, true, info));
  if (!file || !S_ISREG(info.st_mode))
    return changed_while_read(at.path);
  unixfs::imported whole;
  const auto keep = [&](const std::string&, const unixfs::imported& made) {
    whole = made;
    return status{};
  };
  file_intake files{sink, options, keep, [] {}};
  WEIR_CHECK(files.add({file.get(), at.path, info}));
  WEIR_CHECK(files.flush());
  return whole;
}

} // namespace

std::uint64_t measure_tree(const fs::path& source, const tree_import_options& options) {
  std::uint64_t all = 0;
  each_leaf(source, options.limits.depth, [&](const folder_walker& at, bool is_hidden) {
    struct stat info {};
    if ((options.hidden || !is_hidden) && ::lstat(at.path().c_str(), &info) == 0 && S_ISREG(info.st_mode))
      all += static_cast<std::uint64_t>(info.st_size);
  });
  return all;
}

std::uint64_t count_left_out(const fs::path& source, const tree_import_options& options) {
  std::uint64_t count = 0;
  if (!options.hidden)
    each_leaf(source, options.limits.depth,
              [&count](const folder_walker&, bool is_hidden) { count += is_hidden ? 1 : 0; });
  return count;
}

result<unixfs::imported> import_tree(const fs::path& named, block_sink& sink, const tree_import_options& options) {
  WEIR_CHECK(unixfs::check(options.how));
  WEIR_TRY(const auto resolved, resolve_source(named));
  const auto& source = resolved.path;
  if (resolved.is_stream) {
    WEIR_TRY(auto stream, open_stream(source));
    return import_stream(stream.get(), sink, options, source.string());
  }
  struct stat info;
  if (::lstat(source.c_str(), &info) < 0)
    return os_error(errno, "The source could not be read", source);
  const source_name whole{AT_FDCWD, source.c_str(), source.native()};
  if (S_ISREG(info.st_mode))
    return import_file(whole, sink, options);
  return folder_importer{source, sink, options}.run(info);
}

} // namespace weir
