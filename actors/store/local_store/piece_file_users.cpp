#include "actors/store/local_store/piece_file_users.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/pieces/leaving_contents.hpp"
#include "storage/blocks/read_leases.hpp"

namespace weir {

namespace {

/// Returns the piece, and the pieces that have other parts of its contents.
result<std::set<cid>> with_sibling_pieces(const records::reader& state, const cid& piece_id) {
  std::set<cid> found{piece_id};
  WEIR_CHECK(each_loose_content(state, piece_id, {}, [&](const content_set& set, std::uint32_t) -> result<bool> {
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    for (const auto& at : places.parts)
      found.insert(at.piece);
    return true;
  }));
  return found;
}

} // namespace

result<bool> hold_local_contents(piece_shelf& shelf, const records::reader& state, const cid& piece_id,
                                 const std::function<status()>& go_on) {
  return all_local_sets(state, piece_id, [&](const content_set& set, std::uint32_t) -> result<bool> {
    WEIR_TRY(const auto members, records::members_of(state, set, set.count));
    return hold_blocks(shelf, members, go_on);
  });
}

result<bool> is_being_read(const std::shared_ptr<records::record_store>& records, block_store& blocks,
                           const cid& piece_id, std::function<void()> on_end) {
  result<std::set<cid>> pieces = std::set<cid>{}; // read when the first block is in any piece
  const auto is_in_pieces = [&](const cid& block) {
    const auto places = block_index{records}.find(block);
    if (!places)
      pieces = places.error();
    else if (pieces && !places->empty() && pieces->empty())
      pieces = with_sibling_pieces(*records->snapshot(), piece_id);
    return !pieces || std::ranges::any_of(*places, [&](const block_place& at) { return pieces->contains(at.piece); });
  };
  const bool is_read = blocks.leases().any(is_in_pieces, piece_id.text(), std::move(on_end));
  return pieces ? result<bool>{is_read} : pieces.error();
}

} // namespace weir
