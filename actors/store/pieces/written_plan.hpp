#pragma once
// Where the blocks and the contents of a plan lie once its piece is written.
#include "actors/model/pieces/encrypted_plan.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "storage/car/car_header.hpp"
#include "storage/pieces/car_spacer.hpp"

namespace weir {

/// Every entry of the index that a piece's segments give.
inline std::vector<block_index::entry> index_entries(const planned_piece& plan, const written_piece& written) {
  std::vector<block_index::entry> entries;
  entries.reserve(plan[0].blocks.size());
  for (std::size_t i = 0; i < plan.size(); ++i) {
    auto at = written.segments[i].offset + car_header(header_roots(plan[i])).size();
    for (auto& b : plan[i].blocks) {
      at += b.follows_spacer ? car_spacer_size : 0;
      auto before = car_frame_prefix_size(b.id, b.size);
      entries.push_back({b.id, at + before, b.size});
      at += before + b.size;
    }
  }
  return entries;
}

/// Takes the ids and roots out of the plan.
inline void add_placements(planned_piece plan, const written_piece& written, std::vector<placement>& out) {
  std::size_t count = 0;
  for (auto& s : plan) {
    s.blocks = std::vector<planned_block>{};
    count += s.contents.size();
  }
  if (out.empty())
    out.reserve(count);
  for (std::size_t i = 0; i < plan.size(); ++i)
    for (auto& part : plan[i].contents)
      out.push_back({std::move(part.content), part.part, part.parts, written.id, static_cast<std::uint32_t>(i),
                     written.segments[i].offset, written.segments[i].length, std::move(part.root)});
}

} // namespace weir
