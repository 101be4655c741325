#include "actors/filecoin/deals/tracker/deal_tracker.hpp"

#include "actors/filecoin/deals/tracker/tracker_state.hpp"
#include "actors/model/deals/outages.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr epoch_delta pending_look_interval = 10;

/// Its provider was silent, refused it or reported a failure, or this node has abandoned its download. But the provider
/// has the signed proposal and can still publish it.
bool may_come_late(const deal& x) {
  return (x.state == deal_state::failed || x.state == deal_state::rejected) && x.id == deal_id{}
         && (x.problem.code == errc::timeout || x.problem.code == errc::deal_rejected || x.transfer_stalled);
}

bool is_followed(const deal& x) {
  return !x.is_warm() && (is_good(x.state) || may_come_late(x));
}

/// Records that an active deal has left the chain, or with no_epoch that a reorganisation has brought it back. The gate
/// does not rely on it in between.
result<transaction_builder> mark_missing(const records::reader& state, const deal_uuid& id, epoch since) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<deal>(id));
  if (before.value.state != deal_state::active)
    return t;
  auto after = before.value;
  after.missing_since = since;
  t.update(before, after);
  return t;
}

/// Spread over a day, so that thousands of active deals are not asked for at one head.
epoch_delta jitter(const deal_uuid& id) {
  return static_cast<epoch_delta>(std::hash<deal_uuid>{}(id) % static_cast<std::size_t>(epochs_per_day));
}

} // namespace

deal_tracker::deal_tracker(tracker_parts parts, deal_policy policy)
    : service{{.events = kinds(), .parallel = 8}}, parts{std::move(parts)}, policy{policy} {
  serve(&deal_tracker::on_heads);
  serve(&deal_tracker::resolve);
}

status deal_tracker::start(const records::reader& state) {
  return state.each<deal>([this](const stored<deal>& x) {
    if (is_followed(x.value))
      follow(x.value);
  });
}

/// The first tick stands for the head that came before the service started.
void deal_tracker::on_tick(epoch height) {
  if (head != no_epoch)
    return;
  head_changes last;
  last.changes.emplace_back().at.height = height;
  last.finalized = std::min(height, env().clock->finalized());
  advance(last);
}

task<nothing> deal_tracker::on_heads(const request_context&, const apply_heads& q) {
  advance(q.heads);
  return nothing{};
}

std::vector<event_kind> deal_tracker::kinds() {
  using enum event_kind;
  // An imported deal is active, or nearly, when it is first heard of.
  return {deal_intended, deal_proposed, deal_activated, deal_active,
          deal_rejected, deal_failed,   deal_slashed,   deal_expired};
}

void deal_tracker::forget_id(deal_id id, const deal_uuid& of) {
  auto known = by_id.find(id);
  if (known != by_id.end() && known->second.erase(of) > 0 && known->second.empty())
    by_id.erase(known);
}

void deal_tracker::follow(const deal& x) {
  auto [at, added] = deals.try_emplace(x.uuid);
  auto& f = at->second;
  if (added)
    f.missing_since = x.missing_since;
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

void deal_tracker::reload(const deal_uuid& id) {
  auto found = newest()->find<deal>(id);
  if (!found || !*found)
    return;
  auto& x = (*found)->value;
  if (!is_good(x.state))
    report_outcome(id.value, {});
  if (is_followed(x)) {
    follow(x);
    return;
  }
  forget_id(x.id, id);
  deals.erase(id);
}

/// Nobody can publish a deal after its start: what happened until then was read, maybe before a restart.
void deal_tracker::forget_late(epoch read_until) {
  auto seen = std::min(finalized, read_until);
  std::erase_if(deals, [&](auto& x) {
    return !is_good(x.second.state) && x.second.start <= seen && !has_candidates(x.second.provider);
  });
}

void deal_tracker::advance(const head_changes& heads) {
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
      head = change.at.height;
    }
  }
  finalized = std::max(finalized, heads.finalized);
  if (head == no_epoch)
    return;
  cursor ? forget_late(cursor->read_until()) : start_cursor();
  unresolved_clients.clear();
  for (auto& [id, c] : candidates)
    c.tried = false;
  check_candidates();
  if (!is_reading_events)
    run_detached("market events", read_events());
  mark_due(deep, reorganised);
}

void deal_tracker::mark_due(bool all, bool reorganised) {
  for (auto& [id, f] : deals) {
    bool active = f.state == deal_state::active;
    if (reorganised)
      f.last_event = {no_epoch, {}};
    if (active && f.next_look == no_epoch)
      f.next_look = head + jitter(id);
    bool scheduled = f.next_look <= head;
    if (scheduled)
      f.next_look = head + (active ? epochs_per_day : pending_look_interval);
    bool decided = (f.state == deal_state::published && finalized >= f.start)
                   || (f.state == deal_state::activated && finalized >= f.sector_start);
    if (all || scheduled || decided || f.id == deal_id{} || f.missing_since != no_epoch || (reorganised && !active))
      mark(id.value);
  }
}

task<nothing> deal_tracker::reconcile(const std::string& key) {
  const deal_uuid id{key};
  WEIR_AWAIT_RESULT(const auto outcome, check_deal(id));
  const auto f = deals.find(id);
  const bool is_retried = !outcome && f != deals.end() && is_good(f->second.state);
  if (is_retried)
    f->second.next_look = head;
  report_outcome(key, is_retried ? to_status(outcome) : status{});
  co_return nothing{};
}

task<nothing> deal_tracker::check_deal(const deal_uuid& id) {
  WEIR_CO_TRY(const auto found, newest()->find<deal>(id));
  if (!found || !is_good(found->value.state) || !cursor)
    co_return nothing{};
  const auto& x = found->value;
  if (x.id == deal_id{}) {
    if (x.state != deal_state::intended)
      WEIR_AWAIT_CHECK(decide_without_id(x));
    co_return nothing{};
  }
  WEIR_AWAIT(const auto theirs, read_chain_deal(x));
  const auto v = judge(x, {theirs, head, finalized, deals[id].missing_since});
  WEIR_AWAIT_CHECK(is_good(v.state) ? commit_move(x, v, theirs) : commit_end(x, v));
  // Only the provider can tell why a published deal is not being sealed.
  const auto f = deals.find(id);
  if (x.state == deal_state::published && v.state == x.state && !x.imported && f != deals.end()
      && head >= f->second.next_hint)
    run_detached(id.value, query_provider(x));
  co_return nothing{};
}

/// Sets the deal's `missing_since`. A deal is also missing if a reorganisation gave its id to another one.
task<std::optional<chain_deal>> deal_tracker::read_chain_deal(const deal& x) {
  WEIR_AWAIT_RESULT(const auto theirs, ask(tracker_timeout, parts.chain, chain::get_deal{x.id}));
  if (!theirs && theirs.error().code != errc::not_found)
    co_return theirs.error();
  if (theirs && same_deal(x, *theirs, {})) {
    deals[x.uuid].missing_since = no_epoch;
    co_return std::optional<chain_deal>{*theirs};
  }
  auto since = head;
  if (!theirs && deals[x.uuid].missing_since == no_epoch) {
    // The chain node may be far ahead of its last notification, and the deal may have reached its end there.
    WEIR_AWAIT(const auto current, ask(tracker_timeout, parts.chain, chain::get_head{}));
    since = std::max(head, current.height);
  }
  if (auto& f = deals[x.uuid]; f.missing_since == no_epoch)
    f.missing_since = since;
  co_return std::optional<chain_deal>{};
}

task<nothing> deal_tracker::commit_move(const deal& x, const verdict& v, const std::optional<chain_deal>& theirs) {
  chain_facts facts{x.id, x.publish_message, x.sector, x.sector_start};
  if (theirs) {
    facts.sector = theirs->sector;
    facts.sector_start = theirs->sector_start;
  } else if (v.reverted) {
    facts = {};
  }
  WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
    return move_deal(state, x.uuid, v.state, v.reverted, facts, moment_now());
  }));
  if (!deals.contains(x.uuid))
    co_return nothing{};
  // A deal that has reached its end leaves the chain too.
  if (const auto since = deals[x.uuid].missing_since; since != x.missing_since && since < x.end) {
    WEIR_AWAIT_CHECK(commit([&](const records::reader& state) { return mark_missing(state, x.uuid, since); }));
    if (since == no_epoch)
      env().directory->publish({notification::kind::check_passed, x.piece});
  }
  if (facts.id == deal_id{}) { // the chain node may only have been behind
    deals[x.uuid].missing_since = no_epoch;
    candidates.try_emplace(x.id, candidate{x.provider, x.publish_message, head});
  }
  reload(x.uuid);
  if (v.state == deal_state::active && x.state != deal_state::active)
    crash_point("tracker.active");
  co_return nothing{};
}

task<nothing> deal_tracker::commit_end(const deal& x, verdict v) {
  if (x.state == deal_state::published && v.why.any() && x.problem.any())
    v.why.message += " " + x.problem.message;
  const auto build = [&](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(auto current, state.get<deal>(x.uuid));
    if (current.value.id != x.id)
      return transaction_builder{}; // it was found on the chain meanwhile
    return end_market_deal(state, env().world, x.uuid, v.state, v.why, policy, moment_now());
  };
  WEIR_AWAIT_CHECK(commit(build));
  crash_point("tracker.ended");
  if (v.state == deal_state::slashed)
    spdlog::warn("deal {} (id {}) with {} was slashed: {}", x.uuid.value, x.id.value, filecoin::to_text(x.provider),
                 v.why.message);
  co_return nothing{};
}

std::shared_ptr<service> make_deal_tracker(tracker_parts parts, deal_policy policy) {
  return std::make_shared<deal_tracker>(std::move(parts), policy);
}

} // namespace weir
