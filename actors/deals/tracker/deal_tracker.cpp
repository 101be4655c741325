#include "actors/deals/tracker/deal_tracker.hpp"

#include "actors/deals/tracker/tracker_state.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr epoch_delta pending_look_interval = 10;

/// Its provider was silent, refused it or reported a failure, but has the signed proposal and can still publish it.
bool may_come_late(const deal& x) {
  return (x.state == deal_state::failed || x.state == deal_state::rejected) && x.id == deal_id{}
         && (x.problem.code == errc::timeout || x.problem.code == errc::deal_rejected);
}

bool is_followed(const deal& x) {
  return !x.is_warm() && (is_good(x.state) || may_come_late(x));
}

/// Spread over a day, so that thousands of active deals are not asked for at one head.
epoch_delta jitter(const deal_uuid& id) {
  return static_cast<epoch_delta>(std::hash<deal_uuid>{}(id) % static_cast<std::size_t>(epochs_per_day));
}

} // namespace

void tracker_state::start() {
  auto state = d.look();
  auto seen = state->each<deal>([&](const stored<deal>& x) {
    if (is_followed(x.value))
      follow(x.value);
  });
  if (!seen)
    spdlog::error("deal_tracker: cannot read the deal records: {}", to_string(seen.error()));
  follow_log(self, d, state->at(), kinds());
  if (d.cluster && d.clock->now() != no_epoch) { // a new leader has missed the last head
    head_changes last;
    last.changes.emplace_back().at.height = d.clock->now();
    last.finalized = d.clock->finalized();
    hear(last);
  }
}

std::vector<event_kind> tracker_state::kinds() {
  using enum event_kind;
  // An imported deal is active, or nearly, when it is first heard of.
  return {deal_intended, deal_proposed, deal_activated, deal_active,
          deal_rejected, deal_failed,   deal_slashed,   deal_expired};
}

void tracker_state::forget_id(deal_id id, const deal_uuid& of) {
  auto known = by_id.find(id);
  if (known != by_id.end() && known->second.erase(of) > 0 && known->second.empty())
    by_id.erase(known);
}

void tracker_state::follow(const deal& x) {
  auto [at, added] = deals.try_emplace(x.uuid);
  auto& f = at->second;
  if (f.id != x.id)
    forget_id(f.id, x.uuid);
  if (f.state != x.state && x.state == deal_state::active)
    f.next_look = no_epoch;
  f.state = x.state;
  f.id = x.id;
  f.client = x.client;
  f.provider = x.provider;
  f.created_at = x.created_at;
  f.start = x.start;
  f.sector_start = x.sector_start;
  f.fate_unknown = x.fate_unknown;
  if (x.id != deal_id{})
    by_id[x.id].insert(x.uuid);
  else if (added && cursor && x.created_at != no_epoch)
    cursor->rewind(x.created_at - 1); // events were read without regard to it
}

void tracker_state::reload(const deal_uuid& id) {
  auto found = d.look()->find<deal>(id);
  if (!found || !*found)
    return;
  auto& x = (*found)->value;
  if (is_followed(x)) {
    follow(x);
    return;
  }
  forget_id(x.id, id);
  deals.erase(id);
}

/// Nobody can publish a deal after its start: what happened until then was read, maybe before a restart.
void tracker_state::forget_late(epoch read_until) {
  auto seen = std::min(finalized, read_until);
  std::erase_if(deals, [&](auto& x) {
    return !is_good(x.second.state) && x.second.start <= seen && !has_candidates(x.second.provider);
  });
}

void tracker_state::hear(const head_changes& heads) {
  save_cursor();
  bool reorganised = false;
  bool deep = false; // else it took nothing from what is final: most are one tipset, some every hour
  for (auto& change : heads.changes) {
    if (change.what == head_change::kind::revert) {
      reorganised = true;
      deep = deep || change.at.height <= finalized;
      if (cursor)
        cursor->rewind(change.at.height - 1);
    } else {
      now = change.at.height;
    }
  }
  finalized = std::max(finalized, heads.finalized);
  if (now == no_epoch)
    return;
  cursor ? forget_late(cursor->read_until()) : start_cursor();
  unresolved_clients.clear();
  for (auto& [id, c] : candidates)
    c.tried = false;
  check_candidates();
  read_events();
  mark_due(deep, reorganised);
  work();
}

void tracker_state::mark_due(bool all, bool reorganised) {
  for (auto& [id, f] : deals) {
    bool active = f.state == deal_state::active;
    if (reorganised)
      f.last_event = {no_epoch, {}};
    if (active && f.next_look == no_epoch)
      f.next_look = now + jitter(id);
    bool scheduled = f.next_look <= now;
    if (scheduled)
      f.next_look = now + (active ? epochs_per_day : pending_look_interval);
    bool decided = (f.state == deal_state::published && finalized >= f.start)
                   || (f.state == deal_state::activated && finalized >= f.sector_start);
    if (all || scheduled || decided || f.id == deal_id{} || f.missing_since != no_epoch || (reorganised && !active))
      due.mark(id);
  }
}

void tracker_state::work() {
  if (std::exchange(in_work, true))
    return;
  while (auto next = due.take())
    look(*next);
  in_work = false;
}

void tracker_state::looked(const deal_uuid& id) {
  due.done(id);
  work();
}

void tracker_state::look(const deal_uuid& id) {
  auto found = d.look()->find<deal>(id);
  if (!found || !*found || !is_good((*found)->value.state) || !cursor) {
    looked(id);
    return;
  }
  auto x = (*found)->value;
  if (x.id == deal_id{})
    return x.state == deal_state::intended ? looked(id) : decide_without_id(x);
  self->request(parts.chain, tracker_timeout, chain::get_deal{x.id})
      .then([this, x](const chain_deal& theirs) { judge_now(x, theirs); },
            [this, x](const caf::error& e) {
              auto why = from_caf(e);
              if (why.code == errc::not_found)
                missed(x);
              else
                look_again(x.uuid);
            });
}

/// The chain node may be far ahead of the head that it last spoke of: a deal can be over by now that has long to go
/// here.
void tracker_state::missed(const deal& x) {
  if (deals[x.uuid].missing_since != no_epoch)
    return judge_now(x, std::nullopt);
  self->request(parts.chain, tracker_timeout, chain::get_head{})
      .then(
          [this, x](const tipset& head) {
            auto& since = deals[x.uuid].missing_since;
            since = since == no_epoch ? std::max(now, head.height) : since;
            judge_now(x, std::nullopt);
          },
          [this, x](const caf::error&) { look_again(x.uuid); });
}

/// The chain node cannot tell: with the next head.
void tracker_state::look_again(const deal_uuid& id) {
  if (auto f = deals.find(id); f != deals.end())
    f->second.next_look = now;
  looked(id);
}

void tracker_state::judge_now(const deal& x, const std::optional<chain_deal>& found) {
  auto& f = deals[x.uuid];
  auto theirs = found;
  if (theirs && !same_deal(x, *theirs, {}))
    theirs.reset(); // a reorganisation gave the id to another deal
  if (theirs)
    f.missing_since = no_epoch;
  else if (f.missing_since == no_epoch)
    f.missing_since = now;
  auto v = judge(x, {theirs, now, finalized, f.missing_since});
  if (!is_good(v.state)) {
    commit_end(x, v);
    return;
  }
  chain_facts facts{x.id, x.publish_message, x.sector, x.sector_start};
  if (theirs) {
    facts.sector = theirs->sector;
    facts.sector_start = theirs->sector_start;
  } else if (v.reverted) {
    facts = {};
  }
  commit_move(x, v, facts);
}

void tracker_state::commit_move(const deal& x, const verdict& v, const chain_facts& facts) {
  auto build = [this, x, v, facts](const records::reader& newest) {
    return move_deal(newest, x.uuid, v.state, v.reverted, facts, moment_now());
  };
  d.commits.commit(self, build, [this, x, v, facts](const status& s) {
    if (s && deals.contains(x.uuid)) {
      if (facts.id == deal_id{}) { // the chain node may only have been behind
        deals[x.uuid].missing_since = no_epoch;
        candidates.try_emplace(x.id, candidate{x.provider, x.publish_message, now});
      }
      reload(x.uuid);
      if (v.state == deal_state::active && x.state != deal_state::active)
        crash_point("tracker.active");
    }
    looked(x.uuid);
  });
}

void tracker_state::commit_end(const deal& x, const verdict& v) {
  auto build = [this, x, v](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(auto current, newest.get<deal>(x.uuid));
    if (current.value.id != x.id)
      return transaction_builder{}; // it was found on the chain meanwhile
    return end_deal(newest, x.uuid, v.state, v.why, policy, moment_now());
  };
  d.commits.commit(self, build, [this, x, v](const status& s) {
    if (s)
      crash_point("tracker.ended");
    if (s && v.state == deal_state::slashed)
      spdlog::warn("deal {} (id {}) with {} was slashed: {}", x.uuid.value, x.id.value, filecoin::to_text(x.provider),
                   v.why.message);
    looked(x.uuid);
  });
}

namespace {

deal_tracker_impl::behavior_type deal_tracker(self_of<deal_tracker_impl, tracker_state> self, domain d,
                                              tracker_parts parts, deal_policy policy) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.parts = std::move(parts);
  state.policy = policy;
  state.start();
  return {
      log_handler(self, state.d, tracker_state::kinds(),
                  [self](const event& e) { self->state.reload(deal_uuid{e.subject}); }),
      [self](const resolve_deal& request) { return self->state.resolve(request); },
      [self](const head_changes& heads) { self->state.hear(heads); },
      [self](const tick&) { self->state.work(); },
      [self](atom::wake) {
        self->state.mark_due(true, false);
        self->state.work();
      },
  };
}

} // namespace

deal_tracker_actor spawn_deal_tracker(caf::actor_system& system, domain d, tracker_parts parts, deal_policy policy) {
  return system.spawn(deal_tracker, std::move(d), std::move(parts), policy);
}

} // namespace weir
