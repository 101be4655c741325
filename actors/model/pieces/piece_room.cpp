#include "actors/model/pieces/piece_room.hpp"

#include "storage/pieces/aggregate.hpp"
#include "storage/pieces/piece_file.hpp"

#include <algorithm>
#include <numeric>

namespace weir {

namespace {

std::uint64_t padded_size(const planned_segment& s) {
  return piece_size_for(s.car_size);
}

/// Which of them come into the first half: as many as fit, the largest first.
std::vector<bool> first_half(const planned_piece& whole, std::uint64_t half, piece_room& room) {
  std::vector<std::size_t> order(whole.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::stable_sort(order.begin(), order.end(),
                   [&](auto a, auto b) { return padded_size(whole[a]) > padded_size(whole[b]); });
  std::vector<bool> taken(whole.size());
  for (auto i : order)
    if (room.would_fit(whole[i], half)) {
      room.add(whole[i]);
      taken[i] = true;
    }
  return taken;
}

/// Braces would copy the piece.
std::vector<planned_piece> undivided(planned_piece whole) {
  std::vector<planned_piece> pieces;
  pieces.push_back(std::move(whole));
  return pieces;
}

} // namespace

std::uint64_t piece_room::size_for(std::uint64_t padded, std::size_t count) const {
  if (count < 2) // without an index
    return std::max(padded, options_.min_piece);
  return aggregate_size_for(padded, count, options_.min_piece);
}

void piece_room::add(const planned_segment& s) {
  padded_ += padded_size(s);
  ++count_;
}

bool piece_room::would_fit(const planned_segment& more, std::uint64_t most) const {
  return size_for(padded_ + padded_size(more), count_ + 1) <= most;
}

std::vector<planned_piece> divide(planned_piece whole, const piece_options& options) {
  piece_room together{options}, first{options}, second{options};
  for (auto& s : whole)
    together.add(s);
  const auto size = together.size();
  if (whole.size() < 2 || size <= worth_a_piece)
    return undivided(std::move(whole));
  const auto taken = first_half(whole, size / 2, first);
  for (std::size_t i = 0; i < whole.size(); ++i)
    if (!taken[i])
      second.add(whole[i]);
  if (first.size() + second.size() + worth_a_piece > size)
    return undivided(std::move(whole));
  planned_piece halves[2];
  for (std::size_t i = 0; i < whole.size(); ++i)
    halves[taken[i] ? 0 : 1].push_back(std::move(whole[i]));
  auto all = divide(std::move(halves[0]), options);
  for (auto& more : divide(std::move(halves[1]), options))
    all.push_back(std::move(more));
  return all;
}

} // namespace weir
