#include "actors/collections/folder_sync/run_notes.hpp"

#include "messages/types/text.hpp"
#include "storage/datasets/source_folder.hpp"

#include <algorithm>

namespace weir::folder_sync {

namespace {

constexpr std::size_t max_named_paths = 10;

/// People know best the paths that are visible and near the top.
std::pair<bool, std::ptrdiff_t> obscurity_of(const std::string& path) {
  return {path.starts_with('.') || path.find("/.") != std::string::npos, std::ranges::count(path, '/')};
}

bool has_note_for_each(remark what) {
  return what == remark::data_folder || what == remark::vault || what == remark::own_mount
         || what == remark::other_file_system;
}

/// The text before the paths.
std::string heading_of(remark what, std::uint64_t count) {
  const auto number = [count](const char* one, const char* many) {
    return std::to_string(count) + " " + (count == 1 ? one : many);
  };
  switch (what) {
  case remark::cache:
    return "Left out " + number("cache", "caches") + ": ";
  case remark::snapshot:
    return "Left out " + number("read-only snapshot", "read-only snapshots") + ": ";
  case remark::special_file:
    return "Skipped sockets, pipes and devices: ";
  case remark::skipped_link:
    return number("symbolic link was", "symbolic links were") + " skipped: ";
  case remark::dropped_attributes:
    return "Extended attributes that are unreadable or too large are not stored for ";
  case remark::outside_link:
    return number("symbolic link leads", "symbolic links lead") + " out of the folder, to files that are not stored: ";
  case remark::unmatched_exclude:
    return number("exclude pattern", "exclude patterns") + " matched nothing: ";
  case remark::postponed:
    return number("file is", "files are") + " still being written, such as ";
  case remark::grown:
    return number("file grew, and is stored up to its", "files grew, and are stored up to their") + " earlier length: ";
  case remark::busy:
    return number("busy file is", "busy files are") + " stored as read, and may be inconsistent: ";
  default:
    return number("more file system or data folder is", "more file systems or data folders are") + " left out.";
  }
}

} // namespace

void run_notes::add(remark what, const std::string& inside) {
  auto& paths = by_remark_[what];
  ++paths.count;
  const auto place = what == remark::unmatched_exclude
                         ? paths.named.end()
                         : std::ranges::upper_bound(paths.named, obscurity_of(inside), {}, obscurity_of);
  paths.named.insert(place, datasets::printable_path(inside) + (what == remark::cache ? "/" : ""));
  paths.named.resize(std::min(paths.named.size(), max_named_paths));
}

std::uint64_t run_notes::count(remark what) const {
  const auto found = by_remark_.find(what);
  return found == by_remark_.end() ? 0 : found->second.count;
}

std::vector<run_note> run_notes::list(const std::string& source) const {
  const auto top = datasets::printable_path(source) + (source.ends_with('/') ? "" : "/");
  std::vector<run_note> notes;
  for (const auto& [what, paths] : by_remark_) {
    const auto unnamed = paths.count - paths.named.size();
    if (!has_note_for_each(what)) {
      const auto more = unnamed > 0 ? " and " + std::to_string(unnamed) + " more." : ".";
      notes.push_back({what, heading_of(what, paths.count).append(join_with(paths.named, ", ")).append(more)});
      continue;
    }
    for (const auto& path : paths.named)
      notes.push_back({what, left_out_note(what, source.empty() ? path + "/" : top + path)});
    if (unnamed > 0)
      notes.push_back({what, heading_of(what, unnamed)});
  }
  return notes;
}

std::vector<std::string> run_notes::to_record() const {
  std::vector<std::string> texts;
  for (auto& [what, text] : list())
    if (what != remark::data_folder && what != remark::cache && what != remark::special_file && what != remark::grown)
      texts.push_back(std::move(text));
  return texts;
}

} // namespace weir::folder_sync
