#include "actors/store/local_store/piece_eviction.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "actors/store/local_store/piece_file_users.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/types.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

namespace weir {

namespace {

result<bool> should_have_file(const cluster::cluster_context& cluster, const records::reader& state, const cid& id) {
  WEIR_TRY(const auto members, state.list<cluster::member>(2));
  return members.size() == 1 ? true : is_holder(cluster, state, cluster::piece_object(id));
}

/// The leader fetches pieces that are allocated to other members in order to make deals.
result<bool> may_drop_spare(const domain& d, const records::reader& state, const piece& p, const deal_policy& policy) {
  WEIR_TRY(const bool spare, is_spare_piece(*d.cluster, state, p.cid));
  if (!spare)
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  WEIR_TRY(const bool wanted, wants_deals(state, p, policy, d.clock->now()));
  return !wanted && std::ranges::none_of(deals, awaits_bytes);
}

/// The index of a retired piece stays while it has deals, because other contents may have its blocks nowhere else.
status remove_unused_index(const domain& d, const cid& id) {
  const auto state = d.look();
  WEIR_TRY(const auto p, state->find<piece>(id));
  if (p && p->value.state != piece_state::retired)
    return {};
  WEIR_TRY(const auto deals, copies_of_piece(*state, id));
  const bool is_readable = std::ranges::any_of(deals, [](const deal& x) { return is_good(x.state); });
  return is_readable ? status{} : block_index{d.commits.records}.remove(id);
}

} // namespace

result<std::set<cid>> list_pieces_and_files(const records::reader& state, const piece_shelf& shelf) {
  const auto files = shelf.files();
  std::set<cid> found{files.begin(), files.end()};
  WEIR_CHECK(state.each<piece>([&found](const stored<piece>& p) { found.insert(p.value.cid); }));
  shelf.remove_unfinished(state);
  return found;
}

status request_lost_blocks(const domain& d, const block_ledger& ledger) {
  const auto state = d.look();
  WEIR_CHECK(each_waiting(*state, [&](const content& c) -> status {
    WEIR_TRY(const bool waits, awaits_packing(*state, c));
    WEIR_TRY(const auto missing, ledger.lacking(c.id));
    if (c.local && waits && (!missing.empty() || !ledger.holds_anything(c.id)))
      d.directory->notify(restore_local_content{{{}, c.id}});
    return check_running(d);
  }));
  WEIR_TRY(const auto pins, pin_holders(d.records()));
  for (const auto& holder : pins)
    d.directory->notify(restore_local_content{{{}, holder}});
  return {};
}

result<bool> piece_eviction::shelve() const {
  const auto state = d.look();
  WEIR_TRY(const auto p, state->find<piece>(id));
  if (p)
    shelf->note_recorded(id);
  if (!p || !p->value.local)
    return true;
  if (!shelf->has_whole(p->value)) {
    WEIR_TRY(const bool is_expected, d.cluster ? should_have_file(*d.cluster, *state, id) : true);
    return !is_expected;
  }
  WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(*state, id));
  if (is_unindexed)
    return true;
  const auto served = shelf->put_up(id);
  crash_point("piece.shelved");
  if (auto indexed = block_index{d.commits.records}.complete(id, shelf->path_of(id)); !indexed)
    spdlog::warn("piece {}: cannot index its blocks: {}", id.text(), to_string(indexed.error()));
  if (!served)
    return served.error();
  WEIR_CHECK(release_packed_blocks(d, *shelf, id));
  return true;
}

void piece_eviction::unlist() {
  is_held = false;
  if (d.held)
    d.held->set({"piece", id.text(), {}});
}

result<release_decision> piece_eviction::ask_gate(const records::reader& state) {
  // Where there is no file, only the records and the block index are left to remove.
  const bool has_file = shelf->has_file(id);
  twins.is_exempt = [has_file](const content_id&) { return !has_file; };
  WEIR_TRY(auto decision,
           release_gate(d, state, &twins).piece_file(id, policy, is_forced, !has_file || shelf->is_own_build(id)));
  if (!decision.permit && source_read) {
    WEIR_TRY(auto early, release_gate(d, state).downloaded_car(id, policy, *source_read));
    if (early.permit || !early.held_because.empty())
      decision = std::move(early);
  }
  WEIR_TRY(const auto p, state.find<piece>(id));
  needs_check = !decision.to_check.empty();
  is_held = !decision.held_because.empty() && (has_file || (p && p->value.local));
  if (!is_held)
    unlist();
  return decision;
}

result<transaction_builder> piece_eviction::mark_offloaded(const records::reader& state, bool also_if_sparse) {
  transaction_builder t;
  WEIR_TRY(const auto p, state.find<piece>(id));
  if (!p || !p->value.local)
    return t;
  WEIR_TRY(const bool is_in_use, also_if_sparse ? false : has_local_contents(state, id));
  if (is_in_use) {
    if (d.held) // `is_held` stays, so that a sparse file is tried again
      d.held->set({"piece", id.text(), {}});
    return t;
  }
  WEIR_TRY(const auto decision, ask_gate(state));
  if (!decision.permit)
    return t;
  WEIR_CHECK(losses.forget(id));
  auto after = p->value;
  after.local = false;
  t.update(*p, after);
  t.say(event_kind::piece_offloaded, id.text(), {}, {records::fact("paddedSize", after.padded_size)});
  return t;
}

bool piece_eviction::is_back() {
  const auto state = d.look();
  const auto p = state->get<piece>(id);
  if (!p || p->value.local || p->value.state == piece_state::retired || !shelf->has_whole(p->value))
    return false;
  const auto decision = ask_gate(*state);
  return !decision || (!decision->permit && !needs_check) || losses.noted(id);
}

/// A file has no record if its contents were removed during the build, or its bucket was packed otherwise after a
/// crash. The builder claims its file until the record exists.
result<std::optional<release_permit>> piece_eviction::prepare_deletion(const records::reader& state) {
  WEIR_TRY(const auto p, state.find<piece>(id));
  if (p && p->value.local) {
    WEIR_TRY(is_spare, d.cluster ? may_drop_spare(d, state, p->value, policy) : false);
    return std::optional<release_permit>{};
  }
  if (p && !shelf->has_file(id) && !shelf->blocks().pack_at(shelf->path_of(id))
      && (p->value.state != piece_state::retired || !block_index{d.commits.records}.contains(id))) {
    unlist(); // nothing is left to delete, so the gate need not read the piece's contents
    WEIR_CHECK(remove_file(shelf->cid_list_path(id)));
    return std::optional<release_permit>{};
  }
  WEIR_TRY(auto decision, ask_gate(state)); // the rest of a damaged file may be the last copy
  // A truncated file was not offloaded on purpose, so its intact part stays until a download replaces it.
  if (decision.permit && p && p->value.state != piece_state::retired && !is_forced && shelf->has_file(id)
      && losses.has_lost_contents(state, id)) {
    is_held = needs_download = true;
    decision.permit.reset();
  }
  if (!decision.permit || !p || !shelf->has_file(id))
    return decision.permit;
  WEIR_TRY(const bool is_read, is_being_read(d.commits.records, shelf->blocks(), id, on_read_end));
  return !is_read && can_do_without(state) ? decision.permit : std::nullopt;
}

result<bool> piece_eviction::delete_file() {
  result<std::optional<release_permit>> permit{std::optional<release_permit>{}};
  const auto ask = [&] {
    permit = prepare_deletion(*d.look());
    return permit ? *permit : std::nullopt;
  };
  WEIR_TRY(const bool is_deleted, shelf->take_down(id, ask, [this] { return remove_unused_index(d, id); }));
  if (!permit)
    return permit.error();
  if (is_deleted)
    spdlog::info("piece {}: its local file was deleted", id.text());
  return is_deleted;
}

/// Returns false if a local content would lose blocks.
bool piece_eviction::can_do_without(const records::reader& state) {
  const auto forgotten = forget_released_groups(d, state, id);
  const auto held = forgotten ? hold_local_contents(*shelf, state, id, [this] { return check_running(d); })
                              : result<bool>{forgotten.error()};
  if (!held && (held.error().code == errc::disk_full || held.error().code == errc::overloaded)) {
    is_held = true; // so that it is tried again
    if (d.held)
      d.held->set({"piece", id.text(), "The disk has no room to copy its remaining contents out of it."});
  } else if (!held.value_or(false) && !d.stopping->load()) {
    spdlog::warn("piece {}: its file is kept, because its local contents cannot be copied out of it: {}", id.text(),
                 held ? "a block is missing or damaged" : to_string(held.error()));
  }
  return held.value_or(false);
}

} // namespace weir
