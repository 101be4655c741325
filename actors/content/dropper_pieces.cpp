// The files of pieces: they serve blocks as long as somebody needs them here, and are deleted then.
#include "actors/catalog/old_place.hpp"
#include "actors/cluster/copies/held_contents.hpp"
#include "actors/cluster/copies/piece_copies.hpp"
#include "actors/cluster/objects/data_replicas.hpp"
#include "actors/content/dropper_state.hpp"
#include "actors/content/sparse_pieces.hpp"
#include "actors/datasets/records/dataset_contents.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/pieces/files/block_index.hpp"
#include "actors/support/commit_steps.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

using records::fact;

namespace {

bool should_have_file(const cluster::cluster_context& cluster, const records::reader& state, const cid& id) {
  const auto members = state.list<cluster::member>(2);
  return (members && members->size() == 1) || is_holder(cluster, state, cluster::piece_object(id)).value_or(false);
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

} // namespace

/// The record is there: the blocks are served out of the piece from now on.
void dropper_state::shelve_piece(const cid& id) {
  auto state = d.look();
  auto p = state->find<piece>(id);
  if (p && *p)
    shelf->note_recorded(id);
  if (!p || !*p || !(*p)->value.local)
    return;
  if (!shelf->has_whole((*p)->value)) {
    if (!d.cluster || should_have_file(*d.cluster, *state, id))
      lose_piece(id);
    return;
  }
  if (datasets::is_unindexed_piece(*state, id))
    return;
  auto done = shelf->put_up(id);
  crash_point("piece.shelved");
  if (auto indexed = block_index{d.commits.records}.complete(id, shelf->path_of(id)); !indexed)
    spdlog::warn("piece {}: cannot index its blocks: {}", id.text(), to_string(indexed.error()));
  auto contents = state->keys<records::piece_contents>(id);
  for (std::size_t i = 0; done && contents && i < contents->size(); ++i)
    done = shelf->release_packed(*state, std::get<1>((*contents)[i]));
  if (!done)
    spdlog::error("piece {}: cannot delete the loose copies of its blocks: {}", id.text(), to_string(done.error()));
}

void dropper_state::lose_pieces_without_holder() {
  const auto state = d.look();
  (void)state->each<piece>([&](const stored<piece>& p) {
    if (p.value.local && !shelf->has_whole(p.value)
        && cluster::has_no_holder(*state, cluster::piece_object(p.value.cid)))
      lose_piece(p.value.cid);
  });
}

void dropper_state::lose_piece(const cid& id) {
  spdlog::error("piece {}: its file is missing or truncated: {}", id.text(), shelf->path_of(id).string());
  auto step = [this, id](const records::reader& newest, bool& more) { return losses->lose(newest, id, more); };
  commit_steps(self, d.commits, step, [this, id](const status&) {
    delete_file(id);
    complete_soon();
  });
}

result<release_decision> dropper_state::ask_gate(const records::reader& state, const cid& id) {
  // Where there is no file, only the records and the block index are left to remove.
  const bool has_file = shelf->has_file(id);
  WEIR_TRY(auto decision, release_gate(d, state).piece_file(id, policy, forced_pieces.contains(id),
                                                            !has_file || shelf->is_own_build(id)));
  const auto p = state.find<piece>(id);
  if (!decision.held_because.empty() && (has_file || (p && *p && (*p)->value.local))) {
    held_pieces.insert(id);
  } else {
    held_pieces.erase(id);
    unlist("piece", id.text());
  }
  return decision;
}

/// A file that was missed is back, or one that was let go is needed again.
bool dropper_state::take_back(const cid& id) {
  auto state = d.look();
  auto p = state->find<piece>(id);
  if (!p || !*p || (*p)->value.local || (*p)->value.state == piece_state::retired || !shelf->has_whole((*p)->value))
    return false;
  const auto decision = ask_gate(*state, id);
  if (decision && decision->permit && !losses->noted(id))
    return false;
  auto step = [this, id](const records::reader& newest, bool& more) { return losses->regain(newest, id, more); };
  commit_steps(self, d.commits, step, [this, id](const status& s) {
    if (s)
      (void)losses->forget(id);
  });
  return true;
}

/// The record first: a file without a claim is deleted at the next start, a
/// claim without a file would be a lie.
void dropper_state::drop_piece(const cid& id, bool also_if_sparse) {
  if (id.empty())
    return;
  auto build = [this, id, also_if_sparse](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto p, newest.find<piece>(id));
    if (!p || !p->value.local)
      return t;
    if (!also_if_sparse && has_local_contents(newest, id).value_or(true)) {
      unlist("piece", id.text());
      return t;
    }
    WEIR_TRY(const auto decision, ask_gate(newest, id));
    if (!decision.permit)
      return t;
    WEIR_CHECK(losses->forget(id));
    auto after = p->value;
    after.local = false;
    t.update(*p, after);
    t.say(event_kind::piece_offloaded, id.text(), {}, {fact("paddedSize", after.padded_size)});
    return t;
  };
  d.commits.commit(self, build, [this, id](const status&) { delete_file(id); });
}

/// A piece that is here for nobody, or that no record speaks of: what was
/// built of contents that were removed meanwhile, and what a bucket would
/// have become that was packed otherwise after a crash. The builder has a
/// claim on what it has built until its record is there.
void dropper_state::delete_file(const cid& id) {
  if (take_back(id))
    return;
  bool retired = false;
  auto permit = [&]() -> std::optional<release_permit> {
    auto state = d.look();
    auto p = state->find<piece>(id);
    retired = p && (!*p || (*p)->value.state == piece_state::retired);
    if (d.cluster && p && *p && (*p)->value.local && may_drop_spare(d, *state, (*p)->value, policy).value_or(false))
      cluster::release_spare_piece(self, d, shelf, id);
    if (!p || (*p && (*p)->value.local))
      return {};
    const auto decision = ask_gate(*state, id); // what is left of a damaged one may be the last
    if (!decision || !decision->permit || (*p && shelf->has_file(id) && !can_do_without(*state, id)))
      return {};
    return decision->permit;
  };
  auto forget = [&]() -> status {
    WEIR_TRY(bool readable, has_deals(id));
    return retired && !readable ? block_index{d.commits.records}.remove(id) : status{};
  };
  auto deleted = shelf->take_down(id, permit, forget);
  if (!shelf->has_file(id))
    forced_pieces.erase(id);
  if (!deleted)
    spdlog::error("piece {}: cannot delete its file or its block index: {}", id.text(), to_string(deleted.error()));
  else if (*deleted)
    spdlog::info("piece {}: its local file was deleted", id.text());
  if (d.cluster && deleted.value_or(false)) {
    auto step = [this, id](const records::reader& newest, bool& more) {
      return cluster::register_held_contents(d, shelf->ledger(), newest, id, more);
    };
    commit_steps(self, d.commits, step, [](const status&) {});
  }
}

/// Prepares the deletion of the file. Returns false while a read needs it, or if a local content would lose blocks.
bool dropper_state::can_do_without(const records::reader& state, const cid& id) {
  auto retry = [to = self->address(), id] {
    if (const auto dropper = caf::actor_cast<dropper_actor>(to))
      caf::anon_send(dropper, atom::wake_v, id);
  };
  if (is_being_read(d.commits.records, shelf->blocks(), id, retry))
    return false;
  const auto held = hold_local_contents(*shelf, state, id, [this]() -> status {
    return d.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  });
  if (!held.value_or(false) && !d.stopping->load())
    spdlog::warn("piece {}: its file is kept, because its local contents cannot be copied out of it: {}", id.text(),
                 held ? "a block is missing or damaged" : to_string(held.error()));
  return held.value_or(false);
}

/// Others may have the same blocks, and nowhere else: they are read from its providers as long as there are any.
result<bool> dropper_state::has_deals(const cid& id) const {
  WEIR_TRY(auto deals, deals_of_piece(*d.look(), id));
  return std::any_of(deals.begin(), deals.end(), [](const deal& x) { return is_good(x.state); });
}

} // namespace weir
