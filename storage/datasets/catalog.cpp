#include "storage/datasets/catalog.hpp"

#include <algorithm>
#include <functional>
#include <set>

namespace weir::datasets {

namespace {

/// The parts that cover the version of `newest`; none if they leave a gap.
std::vector<catalog_part> covering_parts(const std::vector<catalog_part>& all, const catalog_part& newest) {
  if (newest.kind != entry_kind::file || newest.length == newest.size)
    return {newest};
  std::vector<const catalog_part*> same;
  for (const auto& part : all)
    if (part.kind == entry_kind::file && part.same_version(newest))
      same.push_back(&part);
  std::ranges::stable_sort(same, {}, [](const catalog_part* part) { return part->offset; });
  // Scans can split one version at different offsets, so a part is usable only if others continue it to the end.
  std::set<std::uint64_t> reaches_end{newest.size};
  for (auto part = same.rbegin(); part != same.rend(); ++part)
    if (reaches_end.contains((*part)->offset + (*part)->length))
      reaches_end.insert((*part)->offset);
  std::vector<catalog_part> chain;
  std::uint64_t covered = 0;
  for (const auto* part : same)
    if (part->offset == covered && reaches_end.contains(covered + part->length)) {
      chain.push_back(*part);
      covered += part->length;
    }
  return chain;
}

} // namespace

result<catalog> catalog::open(std::filesystem::path folder, std::vector<catalog_car> cars) {
  catalog made;
  made.folder_ = std::move(folder);
  made.cars_ = std::move(cars);
  for (std::size_t i = 0; i < made.cars_.size(); ++i) {
    if (i == 0 || made.cars_[i].scan != made.cars_[i - 1].scan)
      made.streams_.push_back({i});
    made.streams_.back().end_car = i + 1;
  }
  for (std::size_t i = 0; i < made.streams_.size(); ++i)
    WEIR_CHECK(made.advance(i));
  return made;
}

bool catalog::comes_later(std::size_t a, std::size_t b) const {
  const auto order = compare_paths(streams_[a].head.path, streams_[b].head.path);
  return order != 0 ? order > 0 : a > b;
}

status catalog::advance(std::size_t stream) {
  auto& s = streams_[stream];
  while (s.reader || s.next_car < s.end_car) {
    if (!s.reader) {
      WEIR_TRY(s.reader, list_reader::open(folder_, cars_[s.next_car++].manifest));
    }
    WEIR_TRY(auto entry, s.reader->next());
    if (entry) {
      s.head = {std::move(*entry), s.next_car - 1};
      heap_.push_back(stream);
      std::ranges::push_heap(heap_, std::bind_front(&catalog::comes_later, this));
      break;
    }
    s.reader.reset();
  }
  return {};
}

result<std::optional<catalog_item>> catalog::next() {
  while (!heap_.empty()) {
    catalog_item item{streams_[heap_.front()].head.path, {}, {}};
    while (!heap_.empty() && streams_[heap_.front()].head.path == item.path) {
      std::ranges::pop_heap(heap_, std::bind_front(&catalog::comes_later, this));
      const auto stream = heap_.back();
      heap_.pop_back();
      item.all.push_back(std::move(streams_[stream].head));
      WEIR_CHECK(advance(stream));
    }
    if (!include_replaced_ && !last_leaf_.empty() && is_below(item.path, last_leaf_))
      continue;
    std::ranges::reverse(item.all);
    for (std::size_t i = 0; i < item.all.size() && item.current.empty(); ++i)
      if (i == 0 || item.all[i].kind != entry_kind::file || !item.all[i].same_version(item.all[i - 1]))
        item.current = covering_parts(item.all, item.all[i]);
    if (!item.current.empty() && item.current.front().kind != entry_kind::folder)
      last_leaf_ = item.path;
    return std::optional{std::move(item)};
  }
  return std::optional<catalog_item>{};
}

} // namespace weir::datasets
