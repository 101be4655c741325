#include "actors/deals/maker/deal_maker.hpp"

#include "actors/deals/maker/maker_state.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/records/content_groups.hpp"

namespace weir {

/// Placed pieces are looked at when a renewal comes; all others now. So are
/// contents whose terms are open, however well placed their piece is.
void maker_state::start() {
  auto state = d.look();
  auto seen = state->each<piece>([&](const stored<piece>& p) {
    if (p.value.state != piece_state::retired && p.value.state != piece_state::placed)
      for (auto& key : promises_of(*state, p.value))
        promises.mark(key);
  });
  if (seen)
    seen = state->each<deal>([&](const stored<deal>& x) {
      note_renewal(x.value);
      if (awaits_bytes(x.value)) // its piece must be here, and an intent goes on
        promises.mark({x.value.piece, x.value.content});
    });
  const auto has_open_terms = [](const content& c) { return c.terms.open; };
  if (seen)
    seen = records::each_set_if(*state, has_open_terms, [&](const records::content_set& set) -> result<bool> {
      if (has_open_terms(set.sample))
        mark_content(set.sample.id);
      return true;
    });
  if (!seen)
    spdlog::error("deal_maker: cannot read the records: {}", to_string(seen.error()));
  follow_log(self, d, state->at(), kinds(), content_events::per_set);
  self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
      .then([this](const tick& t) { hear(t); }, [](const caf::error&) {});
}

std::vector<promise_key> maker_state::promises_of(const records::reader& state, const piece& p) const {
  std::vector<promise_key> found{{p.cid, {}}};
  auto own = contents_on_own_terms(state, p);
  if (!own)
    spdlog::error("deal_maker: cannot read the contents of piece {}: {}", p.cid.text(), to_string(own.error()));
  for (std::size_t i = 0; own && i < own->size(); ++i)
    found.push_back({p.cid, (*own)[i].id});
  return found;
}

std::vector<event_kind> maker_state::kinds() {
  using enum event_kind;
  return {piece_built,     piece_approved, content_wanted,   provider_seen,        provider_changed,
          chain_back,      message_landed, wallet_created,   replication_changed,  deal_activated,
          metrics_updated, user_changed,   deal_published,   deal_rejected,        deal_failed,
          deal_slashed,    deal_unhealthy, payments_resumed, warm_account_changed, deal_expired};
}

void maker_state::hear(const event& e) {
  if (e.kind == event_kind::piece_built || e.kind == event_kind::piece_approved)
    mark(cid_of(e.subject));
  else if (e.kind == event_kind::content_wanted)
    mark_content(content_id{e.subject});
  else if (e.kind == event_kind::replication_changed || e.kind == event_kind::metrics_updated)
    mark_replicas();
  else if (e.kind == event_kind::user_changed)
    note_budget_event(e);
  else if (!to_string(e.kind).starts_with("deal."))
    mark_waiting(e.kind == event_kind::provider_seen || e.kind == event_kind::provider_changed);
  else {
    note_budget_event(e);
    wake_for_room();
  }
}

void maker_state::hear(const tick& t) {
  while (!renewals.empty() && renewals.begin()->first <= t.now) {
    promises.mark(renewals.begin()->second);
    renewals.erase(renewals.begin());
  }
  for (auto& [key, at] : waiting)
    if (at <= t.now) {
      at = t.now + 10; // until its next look says otherwise
      promises.mark(key);
    }
  wake_for_room();
}

void maker_state::mark(const cid& id) {
  auto state = d.look();
  if (auto p = state->find<piece>(id); p && *p)
    for (auto& key : promises_of(*state, (*p)->value))
      promises.mark(key);
  work();
}

void maker_state::mark_content(const content_id& id) {
  auto seen = d.look()->each<placement>(
      [&](const stored<placement>& p) {
        promises.mark({p.value.piece, id});
      },
      {records::encode_prefix(id), {}});
  if (!seen)
    spdlog::error("deal_maker: cannot read the placements of content {}: {}", id.value, to_string(seen.error()));
  work();
}

void maker_state::mark_waiting(bool providers_changed) {
  for (auto& [key, at] : waiting)
    if (providers_changed || !blocked_replicas.contains(key))
      promises.mark(key);
  work();
}

/// Nothing is planned before the chain said what time it is.
void maker_state::work() {
  if (d.clock->now() == no_epoch || std::exchange(in_work, true))
    return;
  while (auto next = promises.take())
    look(*next);
  in_work = false;
}

namespace {

deal_maker_impl::behavior_type deal_maker(self_of<deal_maker_impl, maker_state> self, domain d, deal_maker_parts parts,
                                          deal_policy policy) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.parts = std::move(parts);
  state.policy = policy;
  state.leaver = spawn_leaver(self->system(), state.d, state.parts.shelf);
  self->link_to(state.leaver);
  state.repacker = spawn_repacker(self->system(), state.d, state.parts.shelf, state.parts.pieces, state.parts.limits);
  self->link_to(state.repacker);
  state.splitter =
      budgets::spawn_piece_splitter(self->system(), state.d, state.parts.shelf, state.parts.pieces, state.parts.limits);
  self->link_to(state.splitter);
  state.padder = datasets::spawn_car_padder(self->system(), state.d, state.parts.shelf);
  self->link_to(state.padder);
  state.start();
  return {
      log_handler(self, state.d, maker_state::kinds(), [self](const event& e) { self->state.hear(e); }),
      [self](atom::wake, const cid& piece_id) { self->state.mark(piece_id); },
      [self](atom::wake) { self->state.mark_waiting(); },
      [self](const tick& t) { self->state.hear(t); },
  };
}

} // namespace

deal_maker_actor spawn_deal_maker(caf::actor_system& system, domain d, deal_maker_parts parts, deal_policy policy) {
  return system.spawn(deal_maker, std::move(d), std::move(parts), policy);
}

} // namespace weir
