#include "actors/store/local_store/content_restorer.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "actors/store/pieces/leaving_contents.hpp"
#include "messages/types/units.hpp"
#include "storage/blocks/pack_reader.hpp"
#include "storage/car/car_file.hpp"
#include "storage/ipld/links.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::local_store {

namespace {

/// Checks that the whole DAG of an unverified content is in its piece. The block store must not be consulted, because
/// the DAG may link to the blocks of other owners.
status check_dag_in_piece(const domain& d, const piece_shelf& shelf, const cid& root, const cid& piece_id) {
  auto walked = [&]() -> status {
    if (piece_id.empty())
      return block_not_found(root);
    const auto file = shelf.path_of(piece_id);
    WEIR_TRY(const auto opened, open_descriptor(file, O_RDONLY));
    const pack_reader pack{opened.get(), file};
    WEIR_TRY(const auto cars, pack.cars());
    WEIR_TRY(const auto blocks, car_file::open(pack.as_function(), file, cars));
    return for_each_block(root, *blocks, [&d](const cid&, bytes_view) { return check_running(d); });
  }();
  if (walked || walked.error().code == errc::cancelled)
    return walked;
  return fail(errc::corrupt, "The piece does not contain the DAG that the imported deal's label names.", root.text());
}

/// A split content needs all its pieces at once. The first ones would otherwise fill the disk, and count as room that
/// will come for the rest. For the same reason, the pieces that are here already are no room.
status check_room_for_parts(const domain& d, piece_shelf& shelf, const std::vector<placement>& parts) {
  auto& disk = shelf.ledger().disk();
  std::uint64_t needed = 0, present = 0;
  std::vector<std::shared_ptr<const void>> claims; // a file that is deleted meanwhile would count twice
  for (const auto& at : parts) {
    WEIR_TRY(const auto p, d.look()->get<piece>(at.piece));
    if (shelf.has_file(at.piece))
      claims.push_back(shelf.claim(at.piece));
    (shelf.has_file(at.piece) ? present : needed) += p.value.file_size();
  }
  if (!disk.is_connected() || needed <= disk.available())
    return {};
  const auto returning = disk.read_outlook().returning();
  const auto room =
      returning - std::min(returning, present) + disk.available() + disk.running_room() + disk.packing_room();
  if (needed <= room)
    return {};
  return fail(errc::disk_full, "The node's disk is too full: a local copy needs " + size_text(needed) + ", and only "
                                   + size_text(room) + " can be used. `weir get` downloads it without one.");
}

} // namespace

task<content> content_restorer::restore(restore_content wanted) {
  content c;
  c.id = wanted.id;
  const bool is_own_pin = is_pin(wanted.id) && wanted.owner.value.empty();
  if (!is_own_pin) {
    WEIR_CO_TRY(const auto found, parts_.newest()->find<content>(wanted.id));
    if (!found || found->value.state == content_state::removed
        || (!wanted.owner.value.empty() && found->value.owner != wanted.owner))
      co_return fail(errc::not_found, "There is no such content.", wanted.id.value);
    c = found->value;
  }
  WEIR_AWAIT_RESULT(auto outcome,
                    is_own_pin ? blocks_.complete(c.id).map([c](nothing) { return c; }) : restore_found(c));
  if (!outcome)
    parts_.env().health().log_error(holder_text(c.id) + " could not be restored", outcome.error());
  co_return outcome;
}

task<content> content_restorer::restore_found(content c) {
  WEIR_CO_TRY(const auto places, places_of(*parts_.newest(), c.id));
  const auto readable = places.readable();
  if (c.local && parts_.shelf->ledger().holds_anything(c.id)) {
    WEIR_AWAIT_RESULT(const auto completed, blocks_.complete(c.id));
    if (completed)
      co_return c;
    if (readable.empty())
      co_return completed.error();
  } else if (is_intact_here(c, readable)) {
    co_return c;
  }
  if (readable.size() > 1 && c.encryption == encryption_choice::on) // a plain piece's file has holes
    WEIR_AWAIT_CHECK(parts_.run(
        [readable](const domain& d, piece_shelf& shelf) { return check_room_for_parts(d, shelf, readable); }));
  claimed_pieces claimed;
  result<nothing> restored = nothing{};
  for (auto at = readable.begin(); restored && at != readable.end(); ++at) {
    WEIR_AWAIT_RESULT(restored, claim_and_restore(at->piece, claimed));
  }
  if (!restored && (!places.old || places.parts.empty()))
    co_return restored.error();
  if (!restored) {
    claimed.clear();
    WEIR_AWAIT_CHECK(restore_from_former_piece(c, parts_before_move(places), restored.error()));
  } else if (c.unverified) {
    WEIR_AWAIT_CHECK(
        parts_.run([root = c.cid, first = readable.empty() ? cid{} : readable.front().piece](
                       const domain& d, piece_shelf& shelf) { return check_dag_in_piece(d, shelf, root, first); }));
  }
  WEIR_AWAIT(auto recorded, record_as_local(c.id, claimed));
  co_return recorded;
}

/// The record alone does not tell, because piece files get lost and damaged.
bool content_restorer::is_intact_here(const content& c, const std::vector<placement>& places) const {
  return c.local && std::ranges::all_of(places, [this](const placement& at) {
           const auto p = parts_.newest()->get<piece>(at.piece);
           return p && parts_.shelf->has_whole(p->value) && parts_.shelf->known_good(at.piece) == true;
         });
}

task<nothing> content_restorer::claim_and_restore(cid piece_id, claimed_pieces& claimed) {
  WEIR_AWAIT(claimed[piece_id], parts_.claim(piece_id));
  WEIR_AWAIT_CHECK(pieces_.restore(piece_id));
  co_return nothing{};
}

/// A repacked content is with the providers of its former piece until the new one has active deals. It has left that
/// piece, so it references its blocks itself.
task<nothing> content_restorer::restore_from_former_piece(const content& c, std::vector<placement> former,
                                                          const error& first_failure) {
  claimed_pieces claimed;
  for (const auto& at : former)
    WEIR_AWAIT_CHECK(claim_and_restore(at.piece, claimed));
  WEIR_AWAIT(const bool is_complete,
             parts_.run([c](const domain& d, piece_shelf& shelf) { return hold_blocks(shelf, c, while_running(d)); }));
  if (!is_complete)
    co_return first_failure;
  co_return nothing{};
}

task<content> content_restorer::record_as_local(content_id id, const claimed_pieces& claimed) {
  crash_point("restore.before_commit");
  content after;
  WEIR_AWAIT_CHECK(parts_.owner.commit([&](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto c, state.get<content>(id));
    after = c.value;
    if (after.local || after.state == content_state::removed)
      return t;
    for (const auto& entry : claimed)
      WEIR_CHECK(record_local_piece(state, entry.first, t));
    after.local = true;
    after.unverified = false;
    t.update(c, after);
    t.say(event_kind::content_restored, id.value, after.owner, {records::fact("cid", after.cid)});
    return t;
  }));
  co_return after;
}

} // namespace weir::local_store
