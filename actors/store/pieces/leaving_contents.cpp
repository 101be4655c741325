#include "actors/store/pieces/leaving_contents.hpp"

#include "actors/model/pieces/borrowed.hpp"
#include "actors/store/holdings/pieces/moves.hpp"
#include "actors/store/holdings/pieces/rehashed_blocks.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"

namespace weir {

namespace {

/// A content that holds blocks has them in the block store already.
std::uint64_t size_to_copy(const block_ledger& ledger, std::span<const stored<content>> contents) {
  std::uint64_t size = 0;
  std::set<cid> roots;
  for (const auto& c : contents)
    if (roots.insert(c.value.cid).second && !ledger.holds_anything(c.value.id))
      size += c.value.dag_size + c.value.blocks * disk_account::frame_overhead;
  return size;
}

status release_leaver(const domain& d, piece_shelf& shelf, const content_id& id) {
  const auto lock = shelf.lock_moves();
  const auto moves = shelf.moves();
  const auto state = d.look();
  WEIR_TRY(const auto moving, count_moves(moves, *state, id));
  if (moving > 1) // another move shares the references
    return {};
  WEIR_TRY(const auto c, state->get<content>(id));
  if (c.value.local)
    return shelf.release_packed(*state, id);
  WEIR_TRY([[maybe_unused]] auto dropped, shelf.ledger().release(id));
  return note_borrowed(d.records(), id, false);
}

} // namespace

result<bool> hold_blocks(piece_shelf& shelf, const content& c, const std::function<status()>& go_on) {
  const stored<content> one{c, {}};
  return hold_blocks(shelf, std::span{&one, 1}, go_on);
}

result<bool> hold_blocks(piece_shelf& shelf, std::span<const stored<content>> contents,
                         const std::function<status()>& go_on, disk_use use) {
  auto& ledger = shelf.ledger();
  disk_room room{ledger.disk(), use};
  if (const auto size = size_to_copy(ledger, contents); size > 0)
    WEIR_CHECK(room.grow_to(size));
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

result<bool> hold_for_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who) {
  const auto state = d.look();
  std::vector<stored<content>> contents;
  contents.reserve(who.size());
  for (const auto& id : who) {
    WEIR_TRY(contents.emplace_back(), state->get<content>(id));
  }
  const auto go_on = [&d] { return d.stopping->load() ? fail(errc::cancelled, "The node is stopping.") : status{}; };
  WEIR_TRY(const bool is_whole, hold_blocks(shelf, contents, go_on, disk_use::copy));
  for (const auto& c : contents)
    if (is_whole && !c.value.local)
      WEIR_CHECK(note_borrowed(d.records(), c.value.id, true));
  return is_whole;
}

void cancel_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who) {
  for (const auto& id : who)
    if (auto done = release_leaver(d, shelf, id); !done)
      spdlog::warn("content {}: cannot release the duplicate copies of its blocks: {}", id.value,
                   to_string(done.error()));
}

} // namespace weir
