#include "storage/datasets/chunk_size.hpp"

#include "storage/datasets/car_layout.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

// Bytes besides the name. The upper bounds include the shards of a large folder.
constexpr std::uint64_t link_low = 44, link_high = 120, node_low = 41, node_high = 200;
/// A leaf's frame head, its link in the file's node, and its share of the nodes' own frames.
constexpr std::uint64_t leaf_high = 96, file_root_high = 256;

std::uint64_t file_bytes_high(std::uint64_t length) {
  return length <= leaf_size ? frame_size(length) : length + leaf_count(length) * leaf_high + file_root_high;
}

} // namespace

chunk_size::bounds chunk_size::overhead_of(const list_entry& entry) const {
  bounds cost;
  const auto add = [&cost](std::string_view path, bool has_node) {
    cost.low += name_of(path).size() + link_low + (has_node ? node_low : 0);
    cost.high += name_of(path).size() + link_high + (has_node ? node_high : 0);
  };
  add(entry.path, entry.kind != entry_kind::file);
  cost.low += entry.target.size();
  cost.high += entry.target.size();
  auto known = open_.rbegin();
  while (!is_below(entry.path, known->path))
    ++known;
  for (auto folder = parent_of(entry.path); folder.size() > known->path.size(); folder = parent_of(folder))
    add(folder, true);
  return cost;
}

std::optional<std::uint64_t> chunk_size::room_for(const list_entry& entry) const {
  const auto cost = overhead_of(entry);
  if (size_.high + cost.high > max_)
    return std::nullopt;
  const auto room = max_ - size_.high - cost.high;
  if (entry.kind != entry_kind::file || (entry.length <= room && file_bytes_high(entry.length) <= room))
    return entry.length;
  const auto framing = (room / (leaf_size + leaf_high) + 1) * leaf_high + file_root_high;
  if (room <= framing)
    return std::nullopt;
  const auto fits = room - framing, used = size_.low + cost.low;
  const auto needed = min_ > used ? min_ - used : 1;
  const auto whole_leaves = leaf_count(needed) * leaf_size; // these are also leaves of the unsplit file
  return whole_leaves <= fits ? whole_leaves : std::min(needed, fits);
}

void chunk_size::add(const list_entry& entry) {
  const auto cost = overhead_of(entry);
  const bool is_file = entry.kind == entry_kind::file;
  size_.low += cost.low + (is_file ? leaf_frames_size(entry.length) : 0);
  size_.high += cost.high + (is_file ? file_bytes_high(entry.length) : 0);
  for (; !is_below(entry.path, open_.back().path); open_.pop_back())
    open_entries_ -= open_.back().entries;
  for (std::size_t end = 0; end != std::string::npos;) {
    end = entry.path.find('/', open_.back().path.size() + 1);
    ++open_.back().entries;
    ++open_entries_;
    if (end != std::string::npos || entry.kind == entry_kind::folder)
      open_.push_back({entry.path.substr(0, end)});
  }
}

} // namespace weir::datasets
