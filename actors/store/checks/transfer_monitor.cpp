#include "actors/store/checks/transfer_monitor.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_events.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/other_bytes.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/deals/provider_record.hpp"
#include "actors/model/providers/operators.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "actors/store/pieces/transfer_meter.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr epoch_delta record_progress_every = 20; ///< ten minutes
constexpr epoch_delta outage_gap = 10;            ///< between two ticks: the node or its network was down
/// After an outage of this length, providers get the whole time to come back to their downloads.
constexpr std::int64_t long_outage_ms = 120'000;

bool awaits_download(const deal& d) {
  // A deal without a token is offline, or is downloaded from another server.
  return (d.state == deal_state::intended || d.state == deal_state::proposed) && !d.transfer_token.empty();
}

/// A recorded count that reaches the size means that the piece was delivered. Curio restarts a failed download from
/// byte 0, so the bytes served can add up to that without the end ever being sent.
std::uint64_t count_to_record(const transfer_progress& t) {
  return t.reached_end ? t.served : std::min(t.served, t.size - 1);
}

bool was_delivered(const deal& d) {
  return d.bytes_served >= d.transfer_size() || std::ranges::any_of(d.life, [](const moment& m) {
           auto state = static_cast<deal_state>(m.state);
           return state >= deal_state::published && state <= deal_state::active;
         });
}

/// An operator that got the piece for another deal (a renewal, for example) can publish without downloading it.
result<bool> may_give_up(const records::reader& state, const deal& stalled, bool is_damaged) {
  if (stalled.state != deal_state::proposed || !stalled.replaceable || stalled.fate_unknown
      || (is_delayed(stalled) && !is_damaged))
    return false;
  WEIR_TRY(auto deals, deals_of_piece(state, stalled.piece));
  auto all = deals;
  for (auto& d : all)
    d.state = deal_state::active; // the providers of deals that have ended are grouped too
  WEIR_TRY(auto operators, operators_of(state, all));
  return std::ranges::none_of(deals, [&](const deal& d) {
    return operators.of(d.provider) == operators.of(stalled.provider)
           && (was_delivered(d) || (d.uuid != stalled.uuid && is_good(d.state)));
  });
}

struct transfer_monitor_state {
  explicit transfer_monitor_state(transfer_monitor_actor::pointer self) : self{self} {}

  struct watched {
    std::uint64_t served = 0;
    std::uint64_t recorded = 0;
    epoch progress_at = no_epoch;
    epoch recorded_at = no_epoch;
    bool interrupted = false; ///< this node was down while the transfer was open
    bool confirming = false;
    epoch moved_at = no_epoch; ///< as `progress_at`, but a deal that is kept does not reset it
    bool is_damaged = false;   ///< the piece file is, and no provider has a copy to repair it from
  };

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {deal_intended,  deal_proposed, deal_rejected, deal_published,
            deal_activated, deal_active,   deal_failed,   store_damaged};
  }

  void start() {
    auto state = d.look();
    auto seen = state->each<deal>([&](const stored<deal>& x) { update(x.value, true); });
    if (!seen)
      spdlog::error("transfer_monitor: cannot read the deal records: {}", to_string(seen.error()));
    follow_log(self, d, state->at(), kinds());
    self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, tick_listener{self})
        .then([this](const tick& t) { on_tick(t.now); }, [](const caf::error&) {});
  }

  void update(const deal& x, bool interrupted) {
    if (!awaits_download(x)) {
      if (d.cluster && d.cluster->leading)
        d.commits.commit_or_report(self, "cannot delete the claim of a transfer",
                                   std::bind(cluster::delete_transfer_claim, std::placeholders::_1, x.uuid));
      if (open.erase(x.uuid) == 0 && interrupted)
        return; // one of the many finished deals that a start reads
      if (auto counts = meter->progress(x.uuid); counts && count_to_record(*counts) != x.bytes_served)
        record({{x.uuid, count_to_record(*counts)}});
      // A revoked token stays refused on connections that were opened before the deal failed.
      x.transfer_stalled ? close_later(x.uuid) : meter->close(x.uuid);
      return;
    }
    meter->open(x);
    auto& w = open.try_emplace(x.uuid, watched{x.bytes_served, x.bytes_served}).first->second;
    w.interrupted |= interrupted;
    w.progress_at = interrupted ? no_epoch : d.clock->now();
    if (w.moved_at == no_epoch)
      w.moved_at = w.progress_at; // the next tick can be many epochs later
    if (w.is_damaged)
      give_up(x.uuid, meter->progress(x.uuid).value_or(transfer_progress{}).served);
  }

  void on_event(const event& e) {
    const auto state = d.look();
    if (e.kind != event_kind::store_damaged) {
      if (const auto x = state->get<deal>(deal_uuid{e.subject}))
        update(x->value, false);
    } else if (!fact_of(e, "onlyCopy").empty()) {
      const auto deals = deals_of_piece(*state, cid_of(e.subject));
      if (!deals)
        return d.health().log_error("the downloads of a damaged piece cannot be ended", deals.error());
      for (const auto& x : *deals)
        if (awaits_download(x)) {
          open.try_emplace(x.uuid, watched{x.bytes_served, x.bytes_served}).first->second.is_damaged = true;
          update(x, false);
        }
    }
  }

  void close_later(const deal_uuid& id) {
    run_after(self, d.commits.timer, std::chrono::minutes{24 * 60}, [this, id] { meter->close(id); });
  }

  void record(const std::map<deal_uuid, std::uint64_t>& counts) {
    auto build = [counts](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      for (const auto& [id, served] : counts) {
        WEIR_TRY(auto before, newest.find<deal>(id));
        if (!before || before->value.bytes_served >= served)
          continue;
        auto after = before->value;
        after.bytes_served = served;
        t.update(*before, after);
      }
      return t;
    };
    auto done = [](const status& s) { // the next count replaces a lost one
      if (s)
        crash_point("transfer.counted");
    };
    d.commits.commit(self, build, done, {.patient = false});
  }

  void on_tick(epoch now) {
    if (now == no_epoch)
      return;
    const auto time = d.world.wall(), last_time = std::exchange(last_tick_time, time);
    const bool was_offline = last_tick != no_epoch && was_offline_since(d.world, last_time);
    const bool outage = was_offline || (last_tick != no_epoch && now - last_tick > outage_gap);
    last_tick = now;
    std::map<deal_uuid, std::uint64_t> to_record;
    for (auto& [id, w] : open) {
      auto t = meter->progress(id).value_or(transfer_progress{});
      w.interrupted |= outage;
      if (was_offline && time.value - last_time.value >= long_outage_ms)
        w.progress_at = w.moved_at = no_epoch;
      if (t.served != w.served)
        last_progress = now;
      if (t.served != w.served || w.progress_at == no_epoch)
        w.progress_at = now;
      if (t.served != w.served || w.moved_at == no_epoch)
        w.moved_at = now;
      w.served = t.served;
      if (w.served != w.recorded && (t.reached_end || now - w.recorded_at >= record_progress_every)) {
        to_record[id] = count_to_record(t);
        w.recorded = w.served;
        w.recorded_at = now;
      }
      if (!t.reached_end && options.stall_after > 0 && now - w.progress_at >= options.stall_after
          && !std::exchange(w.confirming, true))
        run_after(self, d.commits.timer, options.confirm_after,
                  [this, id = id, served = w.served] { give_up(id, served); });
    }
    if (!to_record.empty())
      record(to_record);
  }

  result<transaction_builder> end_stalled(const records::reader& state, const deal_uuid& id, const watched& w) const {
    transaction_builder t;
    WEIR_TRY(auto before, state.get<deal>(id));
    WEIR_TRY(bool allowed, may_give_up(state, before.value, w.is_damaged));
    if (allowed && d.cluster) {
      WEIR_TRY(allowed, serves_alone(*d.cluster, state, id, d.clock->now() - w.moved_at, t));
    }
    const auto now = d.clock->now();
    if (!allowed || now >= before.value.start) // from its start epoch on, the tracker decides
      return t;
    // The provider is at fault if others could download meanwhile. Curio attaches a deal to an earlier download of the
    // piece, which this node's damaged file may have ended.
    WEIR_TRY(const auto deals, deals_of_piece(state, before.value.piece));
    const bool had_damaged_file = std::ranges::any_of(
        deals, [&](const deal& x) { return x.provider == before.value.provider && was_our_failure(x); });
    const bool at_fault = !w.is_damaged && !had_damaged_file && !w.interrupted && last_progress > w.progress_at;
    auto after = before.value;
    after.bytes_served = count_to_record({after.transfer_size(), w.served});
    after.transfer_stalled = true;
    after.problem = {errc::timeout, "The download stalled for an hour after " + std::to_string(w.served)
                                        + " bytes, so its token was revoked."
                                        + (at_fault ? "" : " This node may have been unreachable.")};
    if (w.is_damaged)
      after.problem = damaged_file_problem();
    reach(after, deal_state::failed, now, d.world.wall());
    t.update(before, after);
    WEIR_CHECK(say_deal(state, t, event_kind::deal_failed, after));
    if (at_fault)
      WEIR_CHECK(blame_provider(state, before.value, after, policy, now, t));
    return t;
  }

  /// Revokes the token before the commit, so that no byte can slip through between the decision and its record.
  void give_up(const deal_uuid& id, std::uint64_t served) {
    auto found = open.find(id);
    if (found == open.end())
      return;
    const auto w = found->second;
    found->second.confirming = false;
    found->second.progress_at = d.clock->now(); // a deal that is kept is considered again in an hour
    auto planned = end_stalled(*d.look(), id, w);
    if (!planned || planned->empty() || !meter->revoke(id, served))
      return;
    auto build = [this, id, w](const records::reader& newest) { return end_stalled(newest, id, w); };
    d.commits.commit_or_report(self, "cannot abandon a stalled transfer", build, [this, id] {
      auto x = d.look()->get<deal>(id);
      if (!x || !x->value.transfer_stalled)
        return meter->reinstate(id);
      crash_point("transfer.abandoned");
      spdlog::warn("Deal {} with {} was abandoned: {}", id.value, filecoin::to_text(x->value.provider),
                   x->value.problem.message);
    });
  }

  void warn_of_open_transfers() const {
    auto unfinished = std::ranges::count_if(open, [&](const auto& entry) {
      auto t = meter->progress(entry.first);
      return t && !t->reached_end;
    });
    if (unfinished > 0)
      spdlog::warn("The node is stopping with {} unfinished transfer(s) to providers. Curio abandons a download after "
                   "about eight minutes: restart before then, or the deals go to other providers an hour later.",
                   unfinished);
  }

  static constexpr const char* name = "transfer_monitor";
  transfer_monitor_actor::pointer self;
  domain d;
  std::shared_ptr<transfer_meter> meter;
  transfer_options options;
  deal_policy policy;
  std::map<deal_uuid, watched> open;
  epoch last_tick = no_epoch;
  epoch last_progress = no_epoch; ///< of any transfer
  unix_ms last_tick_time;
};

transfer_monitor_actor::behavior_type transfer_monitor(self_of<transfer_monitor_actor, transfer_monitor_state> self,
                                                       domain d, std::shared_ptr<transfer_meter> meter,
                                                       transfer_options options, deal_policy policy) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.meter = std::move(meter);
  state.options = options;
  state.policy = policy;
  state.start();
  self->set_exit_handler([self](const caf::exit_msg& e) {
    if (self->state.d.stopping->load())
      self->state.warn_of_open_transfers();
    self->quit(e.reason);
  });
  return {
      log_handler(self, state.d, transfer_monitor_state::kinds(), [self](const event& e) { self->state.on_event(e); }),
      [self](const tick& t) { self->state.on_tick(t.now); },
  };
}

} // namespace

transfer_monitor_actor spawn_transfer_monitor(caf::actor_system& system, domain d,
                                              std::shared_ptr<transfer_meter> meter, transfer_options options,
                                              deal_policy policy) {
  return system.spawn(transfer_monitor, std::move(d), std::move(meter), options, policy);
}

} // namespace weir
