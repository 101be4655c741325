#include "storage/export/tar_stream.hpp"

#include "storage/export/dag_expectation.hpp"
#include "storage/export/tar.hpp"
#include "storage/ipld/path.hpp"

namespace weir {

status tar_stream::append(bytes& out, std::size_t size) {
  if (entries_ == 0)
    announce_dag(source_, root_);
  while (!done_ && out.size() < size)
    WEIR_CHECK(append_next(out, size));
  return {};
}

status tar_stream::append_next(bytes& out, std::size_t size) {
  if (entries_ == 0)
    return append_entry(out, root_, name_);
  if (file_) {
    WEIR_TRY(const auto data, file_->next(size - out.size()));
    out.insert(out.end(), data.begin(), data.end());
    if (data.empty()) {
      add_tar_padding(out, file_->size());
      file_.reset();
    }
    return {};
  }
  if (folders_.empty()) {
    out.resize(out.size() + tar_end);
    done_ = true;
    return {};
  }
  const auto level = folders_.size() - 1;
  WEIR_TRY(const auto* link, folders_[level].entries.peek(source_));
  if (link == nullptr) {
    folders_.pop_back();
    return {};
  }
  const auto id = link->id;
  WEIR_TRY(const auto path, entry_path(folders_[level].path, link->name));
  WEIR_CHECK(append_entry(out, id, path));
  folders_[level].entries.advance();
  return {};
}

status tar_stream::append_entry(bytes& out, const cid& id, const std::string& path) {
  const unixfs::tree_limits limits;
  if (folders_.size() > limits.depth || entries_ >= limits.entries)
    return fail(errc::too_large, "The folder is too deep or has too many entries for an archive.", root_.text(),
                std::to_string(limits.depth) + " levels, " + std::to_string(limits.entries) + " entries");
  unixfs::node_info info;
  if (id.codec() != codec::raw) {
    WEIR_TRY(info, unixfs::tree_reader{source_}.stat(id));
  }
  const auto time = info.attr.mtime.value_or(unixfs::timestamp{default_time_, 0});
  tar_entry entry{tar_entry::kind::file, path, 0, info.target, 0644, time.seconds, time.nanoseconds};
  if (info.kind == unixfs::node_kind::file) {
    WEIR_TRY(file_, unixfs::file_reader::open(source_, id));
    entry.size = file_->size();
  } else if (info.kind == unixfs::node_kind::symlink) {
    entry.type = tar_entry::kind::symlink;
    symlinks_.insert(std::hash<std::string>{}(path));
  } else {
    entry.type = tar_entry::kind::folder; // Kubo's client refuses a name that ends in a slash.
    entry.mode = 0755;
    folders_.push_back({path, folder_cursor{id}});
  }
  entry.mode = info.attr.mode.value_or(entry.mode) & 0777;
  add_tar_header(out, entry);
  ++entries_;
  return {};
}

/// A name may contain slashes and "..". They are resolved here, so that the archive has neither.
result<std::string> tar_stream::entry_path(std::string folder, std::string_view name) const {
  constexpr std::size_t max_path = 64 << 10;
  const auto refuse = [name] {
    return fail(errc::malformed,
                "An entry's name is empty, too long or leads out of the folder. Request the folder as a CAR.",
                std::string{name.substr(0, 512)});
  };
  if (name.empty() || name.find('\0') != name.npos || folder.size() + name.size() > max_path)
    return refuse();
  auto path = std::move(folder);
  for (auto rest = name; !rest.empty();) {
    const auto segment = ipld::take_name(rest);
    if (segment == "..") {
      if (path.size() == name_.size())
        return refuse();
      path.resize(path.rfind('/'));
    } else if (!segment.empty() && segment != ".") {
      path.append("/").append(segment);
    }
  }
  if (path.size() == name_.size())
    return refuse();
  if (!symlinks_.empty())
    for (std::string_view prefix = path; prefix.size() > name_.size(); prefix = prefix.substr(0, prefix.rfind('/')))
      if (symlinks_.contains(std::hash<std::string_view>{}(prefix)))
        return refuse();
  return path;
}

} // namespace weir
