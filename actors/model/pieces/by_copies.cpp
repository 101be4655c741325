#include "actors/model/pieces/by_copies.hpp"

#include "storage/car/car_header.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <string>

namespace weir {

namespace {

/// More pieces have to save more than this part of what the providers store.
constexpr std::uint64_t worth_it = 8;

/// Contents that travel together so far.
struct company {
  std::uint32_t copies = 0; ///< the most that any of them was promised
  std::uint64_t size = 0;   ///< bytes of their CARs, about
  std::vector<std::size_t> contents;
};

/// What the pieces of so many bytes take at a provider, padded.
std::uint64_t room_for(std::uint64_t size, const piece_options& options) {
  auto padded = size / 127 * 128 + 128;
  auto full = padded / options.max_piece * options.max_piece;
  auto rest = padded - full;
  return full + (rest == 0 ? 0 : std::max(std::bit_ceil(rest), options.min_piece));
}

std::uint64_t size_of(const content_blocks& c) {
  std::uint64_t sum = 0;
  for (auto& b : c.blocks)
    sum += car_frame_size(b.id, b.size);
  return sum;
}

/// In units of 128 bytes, the least piece.
std::uint64_t cost(std::uint64_t size, std::uint32_t copies, const piece_options& options) {
  return room_for(size, options) / 128 * copies;
}

bool saves_enough(const company& more, const company& fewer, const piece_options& options) {
  auto together = cost(more.size + fewer.size, more.copies, options);
  auto apart = cost(more.size, more.copies, options) + cost(fewer.size, fewer.copies, options);
  return apart < together - together / worth_it;
}

} // namespace

std::vector<std::vector<content_blocks>> by_copies(std::vector<content_blocks> contents,
                                                   const std::map<content_id, std::uint32_t>& copies,
                                                   const piece_options& options) {
  // The same bytes are packed once: for whoever was promised the most.
  std::map<std::string, std::uint32_t> of_root;
  for (auto& c : contents) {
    auto& most = of_root[c.root.text()];
    most = std::max(most, copies.at(c.content));
  }
  std::map<std::uint32_t, company, std::greater<>> equal;
  for (std::size_t i = 0; i < contents.size(); ++i) {
    auto most = of_root.at(contents[i].root.text());
    auto& whom = equal[most];
    whom.copies = most;
    whom.size += size_of(contents[i]);
    whom.contents.push_back(i);
  }
  std::vector<company> made;
  for (auto& [number, next] : equal) {
    if (made.empty() || saves_enough(made.back(), next, options)) {
      made.push_back(std::move(next));
      continue;
    }
    made.back().size += next.size;
    made.back().contents.insert(made.back().contents.end(), next.contents.begin(), next.contents.end());
  }
  std::vector<std::vector<content_blocks>> all;
  for (auto& m : made) {
    std::sort(m.contents.begin(), m.contents.end()); // in the order of the bucket
    auto& together = all.emplace_back();
    for (auto i : m.contents)
      together.push_back(std::move(contents[i]));
  }
  return all;
}

} // namespace weir
