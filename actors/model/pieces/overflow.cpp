#include "actors/model/pieces/overflow.hpp"

#include "actors/model/pieces/piece_room.hpp"
#include "storage/pieces/piece_file.hpp"

#include <algorithm>
#include <numeric>

namespace weir {

namespace {

/// A piece that is filled this far is left as it is.
constexpr double good_piece_fill = 0.96;

struct overflow_choice {
  std::vector<bool> waits;
  double fill = 0; ///< of the piece that the other items make; 0 if the choice is not possible
};

double fill_ratio(std::uint64_t size, std::uint64_t padded_size) {
  return static_cast<double>(size) / static_cast<double>(padded_size);
}

/// Fills a piece of half the size with the items in this order, and skips those that do not fit.
overflow_choice fill_half_piece(const overflowing_piece& last, std::span<const std::size_t> order) {
  const auto half = last.padded_size / 2;
  overflow_choice made{std::vector<bool>(last.items.size())};
  std::uint64_t size = 0;
  std::size_t count = 0;
  for (const auto i : order) {
    const auto& item = last.items[i];
    if (last.padded_size_for(size + item.size, count + 1) <= half) {
      size += item.size;
      ++count;
    } else if (item.rank && last.padded_size_for(item.size, 1) <= half) {
      made.waits[i] = true;
    } else { // the large piece is needed anyway, now or for the next bucket
      return {};
    }
  }
  // A tiny piece can be full too, but is not worth its deals.
  made.fill = fill_ratio(size, std::max(last.padded_size_for(size, count), half / 2));
  return made;
}

/// A segment is as old as its oldest content. A part of a split content is packed with the other parts.
std::optional<std::int64_t> rank_of_segment(const planned_segment& s, const waiting_rank& rank_of) {
  std::optional<std::int64_t> oldest;
  for (const auto& part : s.contents) {
    const auto rank = part.parts == 1 ? rank_of(part.number) : std::nullopt;
    if (!rank)
      return std::nullopt;
    oldest = std::min(oldest.value_or(*rank), *rank);
  }
  return oldest;
}

} // namespace

std::vector<bool> choose_overflow(const overflowing_piece& last, const piece_options& options) {
  const auto& items = last.items;
  std::uint64_t total = 0;
  for (const auto& item : items)
    total += item.size;
  overflow_choice best{std::vector<bool>(items.size()), fill_ratio(total, last.padded_size)};
  if (best.fill >= good_piece_fill)
    return std::move(best.waits);
  const bool can_halve = last.padded_size > options.min_piece;
  const bool all_may_wait = std::ranges::all_of(items, [](const overflow_item& item) { return item.rank.has_value(); });
  if (!last.is_only_piece && all_may_wait && (last.padded_size < options.max_piece || !can_halve)) {
    best.waits.flip();
    return std::move(best.waits);
  }
  std::vector<std::size_t> order(items.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  const auto try_order = [&](const auto& key) {
    std::ranges::stable_sort(order, {}, key);
    if (auto made = fill_half_piece(last, order); made.fill > best.fill)
      best = std::move(made);
  };
  try_order([&items](std::size_t i) { return items[i].rank; }); // those without a rank, and then the oldest
  if (best.fill < good_piece_fill)                              // a few large contents fit better if they come first
    try_order([&items](std::size_t i) { return std::pair{items[i].rank.has_value(), UINT64_MAX - items[i].size}; });
  return std::move(best.waits);
}

std::vector<planned_piece> without_overflow(std::vector<planned_piece> pieces, const piece_options& options,
                                            piece_overflow& overflow, bool has_other_pieces) {
  // This undoes `divide`, which buys a second piece for what had better wait.
  std::vector<planned_segment> kept, candidates;
  piece_room room{options};
  for (auto& p : pieces)
    for (auto& s : p) {
      if (!candidates.empty() && !room.would_fit(s, options.max_piece)) {
        std::ranges::move(candidates, std::back_inserter(kept));
        candidates.clear();
        room = piece_room{options};
      }
      room.add(s);
      candidates.push_back(std::move(s));
    }
  overflowing_piece last{{},
                         room.size(),
                         kept.empty() && !has_other_pieces,
                         [&room](std::uint64_t size, std::size_t count) { return room.size_for(size, count); }};
  for (const auto& s : candidates)
    last.items.push_back({piece_size_for(s.car_size), rank_of_segment(s, overflow.rank_of)});
  const auto waits = choose_overflow(last, options);
  for (std::size_t i = 0; i < candidates.size(); ++i)
    if (waits[i])
      std::ranges::move(candidates[i].contents, std::back_inserter(overflow.left_out));
    else
      kept.push_back(std::move(candidates[i]));
  return fill_pieces(std::move(kept), options);
}

} // namespace weir
