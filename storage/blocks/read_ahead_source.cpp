#include "storage/blocks/read_ahead_source.hpp"

#include <algorithm>
#include <utility>

namespace weir {

void read_ahead_source::expect(std::span<const cid> ids) {
  store_.expect(ids);
  announced_.insert(announced_.end(), ids.begin(), ids.end());
  if (announced_.size() > max_announced)
    announced_.erase(announced_.begin(), announced_.end() - max_announced);
}

std::vector<cid> read_ahead_source::take_announced() {
  held_.clear();
  return std::exchange(announced_, {});
}

status read_ahead_source::read(const cid& id, bytes& out) {
  const auto at = std::ranges::find(announced_, id);
  if (const auto held = std::ranges::find(held_, id, &held_block::id); held != held_.end()) {
    out = std::move(held->data);
    held_.erase(held);
  } else if (!read_group({at, announced_.end()}, out)) {
    WEIR_CHECK(store_.get(id, out));
  }
  if (at != announced_.end())
    announced_.erase(at);
  return {};
}

bool read_ahead_source::read_group(std::span<const cid> ids, bytes& first) {
  static const auto counter = std::make_shared<char>(); // each held block shares it
  if (ids.size() < 2 || std::cmp_greater(counter.use_count(), max_held_by_all))
    return false;
  std::vector<bytes> blocks(std::min(ids.size(), max_expected_blocks));
  first.swap(blocks[0]);
  const auto count = store_.get_loose_group(ids.first(blocks.size()), blocks);
  first.swap(blocks[0]);
  for (std::size_t i = 1; i < count; ++i)
    if (!blocks[i].empty())
      held_.push_back({ids[i], std::move(blocks[i]), counter});
  while (held_.size() > max_expected_blocks)
    held_.pop_front();
  return count != 0 && !first.empty();
}

} // namespace weir
