#include "actors/pieces/leaving_contents.hpp"

#include "actors/holdings/pieces/rehashed_blocks.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/pieces/remaining_contents.hpp"
#include "storage/ipld/links.hpp"

namespace weir {

result<bool> hold_blocks(piece_shelf& shelf, const content& c, const std::function<status()>& go_on) {
  const stored<content> one{c, {}};
  return hold_blocks(shelf, std::span{&one, 1}, go_on);
}

result<bool> hold_blocks(piece_shelf& shelf, std::span<const stored<content>> contents,
                         const std::function<status()>& go_on) {
  auto& ledger = shelf.ledger();
  std::vector<content_id> new_holders; // the others hold blocks because their piece was never served
  const auto done = [&]() -> status {
    rehashed_blocks blocks{shelf.blocks()};
    const auto writer = shelf.blocks().writer();
    for (const auto& c : contents) {
      if (!ledger.holds_anything(c.value.id))
        new_holders.push_back(c.value.id);
      WEIR_CHECK(for_each_block(c.value.cid, blocks, [&](const cid& id, bytes_view block) -> status {
        WEIR_CHECK(go_on());
        if (id.hash_code() != hash_code::identity)
          WEIR_CHECK(ledger.hold(c.value.id, id));
        return writer->put(id, block);
      }));
    }
    WEIR_CHECK(writer->commit());
    return ledger.sync();
  }();
  if (done)
    return true;
  WEIR_CHECK(ledger.release_all(new_holders));
  if (done.error().code == errc::not_found || done.error().code == errc::corrupt)
    return false;
  return done.error();
}

status leave_piece(const records::reader& state, const cid& piece_id, const std::set<content_id>& leaving,
                   transaction_builder& t) {
  WEIR_TRY(const auto p, state.get<piece>(piece_id));
  WEIR_TRY(const auto left, remaining_in(state, piece_id, leaving, true));
  auto after = p.value;
  after.contents = left.count;
  if (is_needed(left.samples))
    after.copies = promised_copies(left.samples);
  if (after.state != piece_state::retired && !is_needed(left.samples)) {
    after.state = piece_state::retired;
    t.say(event_kind::piece_retired, after.cid.text());
  }
  t.update(p, after);
  return {};
}

} // namespace weir
