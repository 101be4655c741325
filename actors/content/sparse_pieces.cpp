#include "actors/content/sparse_pieces.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/content/verdict.hpp"
#include "actors/pieces/files/block_index.hpp"
#include "actors/pieces/salvage.hpp"
#include "storage/blocks/read_leases.hpp"

namespace weir {

namespace {

/// A smaller gain is not worth a retrieval for each later deal.
constexpr std::uint64_t min_freed_bytes = 1 << 20;

/// Visits the contents that are stored in the piece's file until `visit` returns false. Returns false in that case.
result<bool> all_local_contents(const records::reader& state, const cid& piece_id,
                                const std::function<result<bool>(const content&, std::uint32_t part)>& visit) {
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(piece_id));
  for (const auto& [of, id, part] : keys) {
    WEIR_TRY(const auto c, state.find<content>(id));
    if (part == old_part || !c || !c->value.local || c->value.state == content_state::removed)
      continue;
    WEIR_TRY(const bool go_on, visit(c->value, part));
    if (!go_on)
      return false;
  }
  return true;
}

/// Returns the piece, and the pieces that have other parts of its contents.
std::set<cid> with_sibling_pieces(const records::reader& state, const cid& piece_id) {
  std::set<cid> found{piece_id};
  for (const auto& key : state.keys<records::piece_contents>(piece_id).value_or({}))
    for (const auto& at : places_of(state, std::get<1>(key)).value_or({}).parts)
      found.insert(at.piece);
  return found;
}

} // namespace

result<bool> has_local_contents(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const bool none, all_local_contents(state, piece_id, [](const content&, std::uint32_t) { return false; }));
  return !none;
}

result<bool> is_needed_locally(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  const auto payload = p.value.encrypted ? p.value.file_size() : p.value.payload_size;
  std::set<cid> roots;
  std::uint64_t kept = 0;
  const auto stays_sparse = [&](const content& c, std::uint32_t part) -> result<bool> {
    if (c.terms.own || verdict_of(c) != data_verdict::safe)
      return false;
    WEIR_TRY(const auto at, state.get<placement>({c.id, part}));
    kept += roots.insert(c.cid).second ? c.dag_size : 0;
    return at.value.parts == 1 && kept < payload / 2 && kept + min_freed_bytes <= payload;
  };
  WEIR_TRY(const bool sparse, all_local_contents(state, piece_id, stays_sparse));
  return !sparse;
}

result<bool> hold_local_contents(piece_shelf& shelf, const records::reader& state, const cid& piece_id,
                                 const std::function<status()>& go_on) {
  return all_local_contents(state, piece_id,
                            [&](const content& c, std::uint32_t) { return hold_blocks(shelf, c, go_on); });
}

bool is_being_read(const std::shared_ptr<records::record_store>& records, block_store& blocks, const cid& piece_id,
                   std::function<void()> on_end) {
  std::set<cid> pieces;
  const auto is_in_pieces = [&](const cid& block) {
    const auto places = block_index{records}.find(block).value_or({});
    if (!places.empty() && pieces.empty())
      pieces = with_sibling_pieces(*records->snapshot(), piece_id);
    return std::ranges::any_of(places, [&](const block_place& at) { return pieces.contains(at.piece); });
  };
  return blocks.leases().any(is_in_pieces, piece_id.text(), std::move(on_end));
}

} // namespace weir
