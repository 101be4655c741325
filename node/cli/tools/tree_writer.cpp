#include "node/cli/tools/tree_writer.hpp"

#include "node/cli/context.hpp"
#include "node/cli/tools/keep_attributes.hpp"
#include "node/cli/tools/output.hpp"
#include "node/cli/tools/target_check.hpp"
#include "storage/unixfs/file_reader.hpp"

#include <cerrno>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t slice = 1 << 20;

/// Whether the data are at fault, as opposed to the disk or a limit.
bool is_loss(const error& e) {
  return e.code == errc::not_found || e.code == errc::corrupt || e.code == errc::malformed
         || e.code == errc::unsupported || e.code == errc::invalid_path || e.code == errc::precondition;
}

class tree_writer {
public:
  tree_writer(block_source& blocks, bool force, const lost_visitor& on_lost)
      : blocks_{blocks}, tree_{blocks}, force_{force}, on_lost_{on_lost} {}

  /// Before the first file is written into a folder that is there.
  status check(const unixfs::node_info& folder, const fs::path& out) {
    target_check places{force_};
    WEIR_CHECK(check(folder, out / "", 0, places)); // with the slash it may be a link to a folder
    entries_ = 0;
    return places.room(out);
  }

  /// `folder` is open; `path` is only for messages.
  status entry(int folder, const std::string& name, const unixfs::node_info& info, const fs::path& path,
               std::size_t depth) {
    if (!unixfs::is_safe_name(name))
      return fail(errc::invalid_path, "The CAR has an entry whose name is not a valid file name.", printable(name));
    switch (info.kind) {
    case unixfs::node_kind::directory:
      return enter(folder, name, info, path, depth);
    case unixfs::node_kind::file:
      return file(folder, name, info, path);
    default:
      return link(folder, name, info.target, path);
    }
  }

  /// Links come last in their folder: nothing is written through one.
  status fill(int folder, const unixfs::node_info& info, const fs::path& path, std::size_t depth) {
    std::vector<std::pair<std::string, cid>> links; // without their targets, of which a few blocks can make many
    const auto write_child = [&](const unixfs::directory_link& l) -> status {
      WEIR_CHECK(count(path, depth + 1));
      WEIR_TRY(auto child, tree_.stat(l.id));
      if (child.kind == unixfs::node_kind::symlink) {
        links.emplace_back(l.name, l.id);
        return check_target_size(child.target.size(), path / l.name);
      }
      return entry(folder, l.name, child, path / l.name, depth + 1);
    };
    WEIR_CHECK(tree_.list(
        info.id,
        [&](const unixfs::directory_link& l) { return report_loss(path.native() + "/" + l.name, write_child(l)); },
        [&](const error& shard) { return report_loss(path / "*", shard); }));
    for (const auto& [name, id] : links) {
      WEIR_TRY(auto child, tree_.stat(id));
      WEIR_CHECK(report_loss(path / name, entry(folder, name, child, path / name, depth + 1)));
    }
    keep_attributes(folder, info.attr, S_IRWXU);
    return {};
  }

  /// A file under the name that a person gave, which may be a pipe.
  status named_file(const unixfs::node_info& info, const fs::path& name) {
    WEIR_TRY(auto out, whole_output::open(name.string(), force_));
    const bool straight = out->part().empty();
    if (!straight)
      WEIR_CHECK(check_room(out->descriptor(), info.size, name));
    WEIR_CHECK(copy(out->descriptor(), info, name));
    if (!straight)
      keep_attributes(out->descriptor(), info.attr, 0);
    ++files_;
    return out->finish_soon();
  }

  std::uint64_t lost() const { return lost_; }
  std::uint64_t files() const { return files_; }
  std::uint64_t bytes_written() const { return bytes_; }

private:
  status report_loss(const fs::path& path, const status& written) {
    if (written || !is_loss(written.error()))
      return written;
    ++lost_;
    on_lost_(path, written.error());
    return count(path, 0);
  }

  status count(const fs::path& path, std::size_t depth) {
    if (++entries_ > limits_.entries || depth > limits_.depth)
      return fail(errc::too_large, "The tree has too many entries, or is too deep.", path.string());
    return {};
  }

  status check(const unixfs::node_info& folder, const fs::path& at, std::size_t depth, target_check& places) {
    WEIR_TRY(auto look, places.folder(at));
    if (!look)
      return {};
    const auto check_child = [&](const unixfs::directory_link& l) -> status {
      const auto to = at / l.name;
      WEIR_CHECK(count(to, depth + 1));
      if (!unixfs::is_safe_name(l.name))
        return {};
      WEIR_TRY(auto child, tree_.stat(l.id));
      if (child.kind == unixfs::node_kind::symlink)
        WEIR_CHECK(check_target_size(child.target.size(), to));
      return child.kind == unixfs::node_kind::directory ? check(child, to, depth + 1, places)
                                                        : places.file(to, child.size);
    };
    const auto skip_loss = [](const status& s) { return s || is_loss(s.error()) ? status{} : s; }; // `fill` reports it
    return tree_.list(
        folder.id, [&](const unixfs::directory_link& l) { return skip_loss(check_child(l)); }, skip_loss);
  }

  status enter(int folder, const std::string& name, const unixfs::node_info& info, const fs::path& path,
               std::size_t depth) {
    if (::mkdirat(folder, name.c_str(), 0755) != 0 && errno != EEXIST)
      return os_error(errno, "The folder cannot be created.", path);
    file_descriptor below{::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
    if (!below)
      return os_error(errno, "A file is in the way of this folder.", path);
    return fill(below.get(), info, path, depth);
  }

  status file(int folder, const std::string& name, const unixfs::node_info& info, const fs::path& path) {
    struct stat there {};
    if (!force_ && ::fstatat(folder, name.c_str(), &there, AT_SYMLINK_NOFOLLOW) == 0)
      return already_taken(path);
    WEIR_CHECK(check_room(folder, info.size, path));
    const auto part = unfinished_name();
    when_interrupted undo{[&] { ::unlinkat(folder, part.c_str(), 0); }};
    file_descriptor fd{::openat(folder, part.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)};
    if (!fd)
      return os_error(errno, "The file cannot be created.", path);
    (void)!::flock(fd.get(), LOCK_EX | LOCK_NB); // as `whole_output` does
    const auto bytes_before = bytes_;
    auto written = copy(fd.get(), info, path);
    if (written) {
      keep_attributes(fd.get(), info.attr, 0);
      written = give_name(folder, part, name, force_);
    }
    if (written) {
      ++files_;
    } else {
      ::unlinkat(folder, part.c_str(), 0);
      bytes_ = bytes_before;
    }
    return written;
  }

  status copy(int fd, const unixfs::node_info& info, const fs::path& path) {
    if (info.size == 0)
      return {};
    WEIR_TRY(auto reader, unixfs::file_reader::open(blocks_, info.id));
    for (;;) {
      WEIR_TRY(auto part, reader->next(slice));
      if (part.empty())
        return {};
      WEIR_CHECK(write_all(fd, part, path));
      bytes_ += part.size();
    }
  }

  /// A few blocks can make a file of any size.
  static status check_room(int folder, std::uint64_t size, const fs::path& path) {
    struct statvfs room {};
    if (::fstatvfs(folder, &room) != 0)
      return os_error(errno, "The folder cannot be read.", path);
    const std::uint64_t free = std::uint64_t{room.f_bavail} * room.f_frsize;
    if (size <= free)
      return {};
    return fail(errc::disk_full, "The disk has too little free space for this file: " + path.string(),
                std::to_string(size), std::to_string(free));
  }

  status link(int folder, const std::string& name, const std::string& target, const fs::path& path) {
    WEIR_CHECK(check_target_size(target.size(), path));
    WEIR_CHECK(put_link(folder, target, name, force_));
    ++files_;
    return {};
  }

  block_source& blocks_;
  unixfs::tree_reader tree_;
  bool force_;
  const lost_visitor& on_lost_;
  unixfs::tree_limits limits_;
  std::uint64_t entries_ = 0, files_ = 0, bytes_ = 0, lost_ = 0;
};

result<file_descriptor> open_folder(const fs::path& path) {
  return open_descriptor(path.empty() ? fs::path{"."} : path, O_RDONLY | O_DIRECTORY);
}

} // namespace

result<written_tree> write_tree(block_source& blocks, const unixfs::node_info& node, const std::string& name,
                                const fs::path& out, bool force, const lost_visitor& on_lost) {
  tree_writer writer{blocks, force, on_lost};
  written_tree made{node.id, out, 0, 0};
  std::error_code ignored;
  const bool into = fs::is_directory(out, ignored);
  if (node.kind == unixfs::node_kind::directory) {
    if (into)
      WEIR_CHECK(writer.check(node, out));
    else if (::mkdir(out.c_str(), 0755) != 0)
      return os_error(errno, "The folder cannot be created.", out);
    WEIR_TRY(auto folder, open_folder(out));
    WEIR_CHECK(writer.fill(folder.get(), node, out, 0));
  } else if (node.kind == unixfs::node_kind::file && !into) {
    WEIR_CHECK(writer.named_file(node, out));
  } else {
    if (into)
      made.at /= name;
    WEIR_TRY(auto folder, open_folder(made.at.parent_path()));
    WEIR_CHECK(writer.entry(folder.get(), made.at.filename().string(), node, made.at, 0));
  }
  made.lost = writer.lost();
  made.files = writer.files();
  made.bytes = writer.bytes_written();
  return made;
}

} // namespace weir::cli
