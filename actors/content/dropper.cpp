#include "actors/catalog/old_place.hpp"
#include "actors/cluster/objects/data_replicas.hpp"
#include "actors/content/changes.hpp"
#include "actors/content/dropper_state.hpp"
#include "actors/content/holes.hpp"
#include "actors/holdings/pin_holders.hpp"
#include "actors/pieces/borrowed.hpp"
#include "actors/support/held_releases.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <set>

namespace weir {

void dropper_state::start() {
  auto state = d.look();
  auto seen = state->each<content>([&](const stored<content>& c) {
    if (!c.value.local && shelf->ledger().holds_anything(c.value.id))
      self->send(dropper_actor{self}, atom::wake_v, c.value.id);
  });
  if (seen)
    seen =
        state->each<piece>([&](const stored<piece>& p) { self->send(dropper_actor{self}, atom::wake_v, p.value.cid); });
  if (!seen)
    spdlog::error("eviction: cannot read the records: {}", to_string(seen.error()));
  for (auto& id : shelf->files()) // that no record speaks of
    if (auto p = state->find<piece>(id); p && !*p)
      self->send(dropper_actor{self}, atom::wake_v, id);
  shelf->remove_unfinished(*state);
  for (auto& id : all_borrowed(d.records()))
    give_back(id);
  self->send(dropper_actor{self}, atom::flush_v); // behind all these
  follow_log(self, d, state->at(), kinds());
  self->request(d.ticker, std::chrono::minutes{1}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
      .then([this](const tick& first) { on_tick(first.now); }, [](const caf::error&) {});
}

/// The first retry comes as soon as the view of the chain is current.
void dropper_state::on_tick(epoch now) {
  if (!d.is_chain_current()) {
    next_retry = no_epoch;
  } else if (next_retry == no_epoch || now >= next_retry) {
    next_retry = now + epochs_per_day / 24;
    retry_held();
  }
}

void dropper_state::unlist(const char* kind, const std::string& subject) const {
  if (d.held)
    d.held->set({kind, subject, {}});
}

void dropper_state::retry_held() {
  for (const auto& id : std::exchange(held_contents, {}))
    drop_blocks(id);
  for (const auto& id : std::exchange(held_pieces, {}))
    self->send(dropper_actor{self}, atom::wake_v, id);
}

void dropper_state::hear(const event& e) {
  using enum event_kind;
  if (e.kind == content_offloaded && !fact_of(e, "forced").empty())
    for (const auto& at : places_of(*d.look(), content_id{e.subject}).value_or({}).parts)
      forced_pieces.insert(at.piece);
  if (e.kind == deal_checked) {
    if (const auto id = cid_of(fact_of(e, "piece")); held_pieces.contains(id))
      drop_piece(id);
  } else if (e.kind == content_offloaded || e.kind == content_removed || e.kind == content_failed)
    drop_contents({content_id{e.subject}});
  else if (e.kind == piece_built || e.kind == piece_restored)
    shelve_piece(cid_of(e.subject));
  else if (e.kind == member_removed)
    lose_pieces_without_holder();
  else if (e.kind == content_active)
    give_back(content_id{e.subject});
  else if (e.kind == content_requeued)
    complete_content(content_id{e.subject});
  else if (e.kind == job_done || e.kind == job_failed || e.kind == job_cancelled)
    drop_contents_of(cid_of(fact_of(e, "cid")));
  else
    drop_piece(
        cid_of(e.kind == piece_retired || e.kind == piece_placed ? std::string_view{e.subject} : fact_of(e, "piece")));
}

/// It came back only to be packed anew, and is safe again.
void dropper_state::give_back(const content_id& id) {
  if (!is_borrowed(d.records(), id))
    return;
  auto build = [id, out = std::make_shared<content>()](const records::reader& newest) {
    return offload(newest, {{}, id}, *out);
  };
  d.commits.commit(self, build, [this, id](const status& s) {
    if (s || s.error().code == errc::not_found)
      (void)note_borrowed(d.records(), id, false);
  });
}

/// Their job wants no more deals of them.
void dropper_state::drop_contents_of(const cid& root) {
  std::vector<content_id> ids;
  if (auto keys = d.look()->keys<records::cid_contents>(root))
    for (auto& [same, id] : *keys)
      ids.push_back(std::move(id));
  drop_contents(ids);
}

/// Each of their pieces once: to look at one is to read all contents in it.
void dropper_state::drop_contents(const std::vector<content_id>& ids) {
  std::set<cid> pieces;
  auto note = [&](const stored<placement>& p) { pieces.insert(p.value.piece); };
  for (auto& id : ids)
    if (drop_blocks(id))
      if (auto seen = d.look()->each<placement>(note, {records::encode_prefix(id), {}}); !seen)
        spdlog::error("eviction: cannot read the placements of content {}: {}", id.value, to_string(seen.error()));
  for (auto& id : pieces)
    throttle.request(self, d, id, [this, id] { drop_piece(id); });
}

/// False when they are to stay here.
bool dropper_state::drop_blocks(const content_id& id) {
  auto c = d.look()->find<content>(id);
  if (!c || !*c || (*c)->value.local) {
    unlist("content", id.value);
    return false;
  }
  bool removed = (*c)->value.state == content_state::removed;
  if (removed)
    crash_point("remove.before_drop");
  else
    crash_point("offload.before_drop");
  const auto decision = release_gate(d, *d.look()).content_blocks((*c)->value);
  if (!decision || !decision->permit) {
    if (shelf->ledger().holds_anything(id))
      held_contents.insert(id);
    else
      unlist("content", id.value);
  } else if (auto released = shelf->ledger().release_copy(*decision->permit, id); !released)
    spdlog::error("content {}: cannot delete its local blocks: {}", id.value, to_string(released.error()));
  crash_point("offload.after_drop");
  return true;
}

/// What is not packed yet may have relied on blocks of the lost piece, and so may pins. Pieces get lost together:
/// once for all.
void dropper_state::complete_soon() {
  if (std::exchange(completing, true))
    return;
  run_after(self, d.commits.timer, std::chrono::seconds{10}, [this] {
    completing = false;
    auto state = d.look();
    auto seen = each_waiting(*state, [&](const content& c) -> status {
      WEIR_TRY(bool waits, awaits_packing(*state, c));
      if (c.local && waits)
        complete_content(c.id);
      return {};
    });
    if (!seen)
      spdlog::error("eviction: cannot read the content records: {}", to_string(seen.error()));
    auto pins = pin_holders(d.records());
    for (std::size_t i = 0; pins && i < pins->size(); ++i)
      complete_content((*pins)[i]);
  });
}

/// The restorer logs what it cannot bring.
void dropper_state::complete_content(const content_id& id) {
  if (restorer)
    caf::anon_send(restorer, restore_content{{}, id});
}

/// What large uploads were packed in goes when it is in pieces, or removed.
void dropper_state::compact() {
  auto go_on = [this]() -> status {
    return d.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  };
  if (auto done = shelf->ledger().release_after_reads(); !done)
    spdlog::error("cannot delete the blocks of finished downloads: {}", to_string(done.error()));
  if (auto done = shelf->ledger().compact(go_on); !done && done.error().code != errc::cancelled)
    spdlog::error("pack compaction failed: {}", to_string(done.error()));
}

namespace {

dropper_actor::behavior_type dropper(self_of<dropper_actor, dropper_state> self, domain d,
                                     std::shared_ptr<piece_shelf> shelf, restorer_actor restorer, deal_policy policy) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.shelf = std::move(shelf);
  state.losses = std::make_unique<piece_losses>(state.d.commits.records, state.shelf, state.d.cluster);
  state.restorer = std::move(restorer);
  state.policy = policy;
  cluster::when_caught_up(self, state.d, [self] { self->state.start(); });
  return {
      log_handler(self, state.d, dropper_state::kinds(), [self](const event& e) { self->state.hear(e); }),
      [self](atom::wake, const content_id& id) { self->state.drop_blocks(id); }, // at the start: all pieces follow
      [self](const tick& t) { self->state.on_tick(t.now); },
      [self](atom::flush) {
        self->state.starting = false;
        self->state.compact();
      },
      [self](atom::wake, const cid& id) {
        if (const auto& cluster = self->state.d.cluster; cluster && !cluster->caught_up)
          return; // the start looks at every piece
        self->state.shelve_piece(id);
        // A piece that was retrieved to restore one content stays for the restores that usually follow.
        self->state.drop_piece(id, self->state.starting);
      },
  };
}

} // namespace

dropper_actor spawn_dropper(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                            restorer_actor restorer, deal_policy policy) {
  if (d.detach)
    return system.spawn<caf::detached>(dropper, std::move(d), std::move(shelf), std::move(restorer), policy);
  return system.spawn(dropper, std::move(d), std::move(shelf), std::move(restorer), policy);
}

} // namespace weir
