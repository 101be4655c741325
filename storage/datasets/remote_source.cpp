#include "storage/datasets/remote_source.hpp"

#include "storage/datasets/source_folder.hpp"
#include "storage/ipld/utf8.hpp"

#include <algorithm>

namespace weir::datasets {

status remote_walk::enter(const std::function<status()>& check) {
  level here{path_.size()};
  WEIR_CHECK(source_->list(path_, [&](remote_item item) {
    here.items.push_back(std::move(item));
    return check();
  }));
  std::ranges::sort(here.items, [](const remote_item& a, const remote_item& b) {
    return std::tie(a.name, b.is_folder) < std::tie(b.name, a.is_folder); // a folder before an object of its name
  });
  levels_.push_back(std::move(here));
  return {};
}

/// Object stores allow keys that no file system can have.
status remote_walk::check_name(const level& here) const {
  const auto& name = here.items[here.next - 1].name;
  const auto refuse = [this](const char* why) { return fail(errc::invalid_path, why, printable_path(path_)); };
  if (name.empty() || name == "." || name == ".." || name.find_first_of("/\0", 0, 2) != std::string::npos
      || !ipld::valid_utf8(name))
    return refuse("The key has a segment that is empty, a dot, two dots or not valid UTF-8.");
  if (path_.size() > max_path_size || levels_.size() > max_path_depth)
    return refuse("The path is longer than 4096 bytes or deeper than 255 folders.");
  if (here.next > 1 && here.items[here.next - 2].name == name)
    return refuse("An object has the same name as a folder.");
  return {};
}

result<std::optional<list_entry>> remote_walk::next(const std::function<status()>& check) {
  if (!std::exchange(started_, true))
    if (const auto entered = enter(check); !entered) // no data set skips its whole source
      return is_skippable(entered.error()) ? fail(errc::io, entered.error().message, entered.error().value)
                                           : entered.error();
  while (!levels_.empty()) {
    auto& here = levels_.back();
    if (here.next == here.items.size()) {
      levels_.pop_back();
      continue;
    }
    const auto item = here.items[here.next++];
    path_.resize(here.path_size);
    path_.append(path_.empty() ? "" : "/").append(item.name);
    const bool passed = !from_.empty() && compare_paths(path_, from_) < 0;
    if (passed && !(item.is_folder && is_below(from_, path_)))
      continue;
    if (is_excluded_ && is_excluded_(path_, item.is_folder))
      continue;
    WEIR_CHECK(check_name(here));
    if (item.is_folder)
      WEIR_CHECK(enter(check));
    if (passed)
      continue;
    from_.clear();
    if (item.is_folder)
      return std::optional{list_entry{entry_kind::folder, path_}};
    return std::optional{list_entry{entry_kind::file, path_, item.size, item.mtime, item.version, 0, item.size}};
  }
  return std::optional<list_entry>{};
}

} // namespace weir::datasets
