#include "actors/ipfs/read_ahead.hpp"

#include <algorithm>

namespace weir {

void read_ahead::drop_levels(std::size_t first, std::size_t end) {
  for (auto i = first; i < end; ++i)
    link_count_ -= levels_[i].links.size();
  levels_.erase(levels_.begin() + static_cast<std::ptrdiff_t>(first),
                levels_.begin() + static_cast<std::ptrdiff_t>(end));
}

std::size_t read_ahead::move_to(const cid& id) {
  constexpr std::size_t first_window = 4;
  for (auto depth = levels_.size(); depth > 0; --depth) {
    auto& parent = levels_[depth - 1];
    const auto found =
        std::find(parent.links.begin() + static_cast<std::ptrdiff_t>(parent.next), parent.links.end(), id);
    if (found == parent.links.end())
      continue;
    if (parent.next > 0)
      parent.window = std::clamp(2 * parent.window, first_window, max_window);
    parent.next = static_cast<std::size_t>(found - parent.links.begin()) + 1;
    // A reader that took all links of the previous sibling will do the same with this one.
    const bool took_all = depth < levels_.size() && levels_[depth].next == levels_[depth].links.size();
    const auto inherited = took_all ? levels_[depth].window : 0;
    drop_levels(depth, levels_.size());
    return inherited;
  }
  return 0;
}

std::vector<cid> read_ahead::on_read(const cid& id, std::size_t size, std::vector<cid> links) {
  largest_block_ = std::max(largest_block_, size);
  const auto inherited = move_to(id);
  links.resize(std::min(links.size(), max_links));
  if (!links.empty()) {
    link_count_ += links.size();
    levels_.push_back({std::move(links), 0, 0, inherited});
    while (link_count_ > max_links)
      drop_levels(0, 1);
  }
  // The nearest links come first. A level is topped up in quarters of its window, so that requests form batches.
  std::vector<cid> wanted;
  auto room = std::min(max_window, window_bytes / largest_block_);
  for (auto at = levels_.rbegin(); at != levels_.rend() && room > 0; ++at) {
    const auto window = std::min(at->window, room);
    const auto end = std::min(at->next + window, at->links.size());
    at->requested = std::max(at->requested, at->next);
    if (end == at->links.size() || end >= at->requested + window / 4)
      for (; at->requested < end; ++at->requested)
        wanted.push_back(at->links[at->requested]);
    room -= end - at->next;
  }
  return wanted;
}

} // namespace weir
