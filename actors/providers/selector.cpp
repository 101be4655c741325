#include "actors/providers/selector.hpp"

#include "actors/deals/records/provider_record.hpp"
#include "actors/providers/newcomers.hpp"
#include "actors/providers/provider_choices.hpp"
#include "actors/providers/selection/endpoint.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"

#include <set>

#include <caf/actor_cast.hpp>

namespace weir {

namespace {

using selector_impl = miner_selector_actor::extend<caf::reacts_to<tick>>;

constexpr std::chrono::seconds look_time{60};

bool speaks_no_http(const provider& p) {
  return !p.reachable && p.problem.code == errc::unsupported;
}

struct selector_state {
  explicit selector_state(selector_impl::pointer self) : self{self} {}

  using promise = caf::typed_response_promise<selection_answer>;
  struct waiting_selection {
    selection_request wanted;
    promise answer;
    bool looked_again = false; ///< once only: the list may take longer than it stays fresh
    epoch since = no_epoch;
  };

  void start() {
    self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
        .then([this](const tick& t) { hear(t); }, [](const caf::error&) {});
  }

  void hear(const tick& t) {
    if (t.now == no_epoch)
      return;
    if (listed_at == no_epoch || t.now >= listed_at + options.list_every)
      list(t.now);
    chain_is_silent = false;
    mark_stale(t.now);
    work();
    answer_early(t.now);
  }

  void list(epoch now) {
    listed_at = now;
    if (!options.limits.only.empty()) {
      learn(options.limits.only);
      return;
    }
    self->request(chain, look_time, chain::list_miners{})
        .then([this](const std::vector<address>& all) { learn(all); },
              [this](const caf::error& e) {
                spdlog::warn("miner_selector: cannot list the providers: {}", to_string(from_caf(e)));
                listed_at = no_epoch; // with the next tick
                look_around_done();
              });
  }

  void learn(const std::vector<address>& all) {
    auto recorded = providers();
    if (!recorded) {
      spdlog::error("miner_selector: cannot read the provider records: {}", to_string(recorded.error()));
      listed_at = no_epoch;
      return;
    }
    listed = true;
    if (options.limits.only.empty())
      meet(ours(*recorded));
    std::set<address> met;
    for (auto& p : *recorded) {
      met.insert(p.id);
      // One with a peer id may be a Boost provider that a version without libp2p recorded.
      if (options.limits.only.empty() && speaks_no_http(p) && p.peer_id.empty() && known.insert(p.id).second)
        times.unusable(p.id, d.clock->now()); // a restart is no reason to ask about it again
    }
    std::vector<address> again, others;
    for (auto& id : all)
      (met.contains(id) ? again : others).push_back(id);
    meet(again);
    strangers.take(std::move(others), d.clock->now(), d.records());
    work();
  }

  /// Who could be chosen, or has deals of ours.
  std::vector<address> ours(const std::vector<provider>& recorded) const {
    std::vector<address> found;
    for (auto& p : recorded)
      if (p.reachable && !p.is_warm())
        found.push_back(p.id);
    auto seen = d.look()->each<deal>([&](const stored<deal>& x) {
      if (is_good(x.value.state))
        found.push_back(x.value.provider);
    });
    if (!seen)
      spdlog::error("miner_selector: cannot read the deal records: {}", to_string(seen.error()));
    return found;
  }

  /// The chain's list has those with power in its consensus; who is named, or has our deals, may be too small for that.
  void meet(const std::vector<address>& named) {
    for (auto& id : named)
      if (!id.empty() && id.kind() == address::protocol::id && known.insert(id).second) {
        unheard.insert(id);
        asking.mark(id);
      }
  }

  void mark_stale(epoch now) {
    auto seen = d.look()->each<provider>([&](const stored<provider>& p) {
      if (known.contains(p.value.id) && times.due(p.value, now))
        asking.mark(p.value.id);
    });
    if (!seen)
      spdlog::error("miner_selector: cannot read the provider records: {}", to_string(seen.error()));
  }

  void work() {
    if (std::exchange(in_work, true))
      return;
    while (auto next = next_one())
      ask_chain(*next);
    in_work = false;
    look_around_done();
  }
  /// Strangers come when nobody else is to be asked.
  std::optional<address> next_one() {
    while (asking.size() < options.at_once && !chain_is_silent) {
      auto id = strangers.next(d.records());
      if (!id)
        break;
      unheard.insert(*id);
      asking.mark(*id);
    }
    return asking.take();
  }

  void ask_chain(const address& id) {
    auto found = d.look()->find<provider>(id);
    auto p = found && *found ? (*found)->value : provider{};
    p.id = id;
    bool met = found && *found;
    if (!times.needs_entry(p, d.clock->now()))
      return ask_provider(p);
    self->request(chain, look_time, chain::get_miner{id})
        .then([this, p, met](const miner_info& info) { heard_chain(with_chain_entry(p, info), met); },
              [this, p, met](const caf::error& e) { chain_failed(p, met, from_caf(e)); });
  }

  /// Of the many that have no address nothing is kept.
  void heard_chain(const provider& p, bool met) {
    if (!p.multiaddrs.empty())
      times.read_entry(p.id, d.clock->now());
    if (met || !p.multiaddrs.empty() || !strangers.many())
      return ask_provider(p);
    forget(p.id);
    done_with(p.id);
  }
  /// Whoever names it again has it asked again.
  void forget(const address& id) {
    unheard.erase(id);
    known.erase(id);
  }

  /// A chain node that is silent says nothing of a provider that is known, nor of one of many: the first stays as it
  /// was, the second waits for the next tick.
  void chain_failed(const provider& p, bool met, const error& why) {
    bool silent = why.code == errc::unreachable || why.code == errc::timeout || why.code == errc::overloaded;
    bool is_none = !met && why.code == errc::not_found; // somebody named what is no provider
    if (!is_none && ((met && !silent) || (!met && !strangers.many())))
      return learned(without_answer(p, why));
    if (met)
      times.failed(p.id, d.clock->now());
    else
      forget(p.id);
    if (!met && silent)
      strangers.put_back(p.id);
    chain_is_silent = silent;
    done_with(p.id);
  }
  void done_with(const address& id) {
    asking.done(id);
    work();
  }

  /// Only for providers that answered. Not every chain node tells these two; what was known stays then.
  void ask_power(const provider& p) {
    self->request(chain, look_time, chain::get_power{p.id})
        .then([this, p](const miner_power& power) { ask_sectors(with_power(p, power)); },
              [this, p](const caf::error&) { ask_sectors(p); });
  }
  void ask_sectors(const provider& p) {
    self->request(chain, look_time, chain::get_sectors{p.id})
        .then([this, p](const sector_counts& counts) { learned(with_sectors(p, counts)); },
              [this, p](const caf::error&) { learned(p); });
  }

  void ask_provider(const provider& p) {
    if (p.multiaddrs.empty()) {
      learned(without_answer(p, fail(errc::unreachable, "The provider has no network address on chain.")));
      times.unusable(p.id, d.clock->now());
      return;
    }
    self->request(carrier, look_time, get_ask{endpoint_for(p)})
        .then([this, p](const storage_ask& ask) { ask_power(with_ask(p, ask, d.clock->now())); },
              [this, p](const caf::error& e) { learned(without_answer(p, from_caf(e))); });
  }

  void learned(const provider& p) {
    p.reachable ? times.answered(p.id, d.clock->now()) : times.failed(p.id, d.clock->now());
    known.insert(p.id);
    if (speaks_no_http(p))
      times.unusable(p.id, d.clock->now());
    auto build = [this, p](const records::reader& newest) { return note_provider(newest, p, d.clock->now()); };
    d.commits.commit(self, build, [this, id = p.id](const status& s) {
      if (!s)
        spdlog::error("provider {}: cannot update its record: {}", filecoin::to_text(id), to_string(s.error()));
      unheard.erase(id);
      done_with(id);
    });
  }

  promise select(const selection_request& wanted) {
    auto answer = self->make_response_promise<selection_answer>();
    waiting.push_back({wanted, answer, false, d.clock->now()});
    if (options.limits.only.empty()) {
      meet(wanted.terms.only);
      meet(wanted.terms.trusted);
    }
    work();
    return answer;
  }

  /// A selection must not miss a provider that was not asked yet; one that is asked
  /// again, and may be silent this time, holds up nobody.
  void look_around_done() {
    if (listed_at != no_epoch && (!listed || !unheard.empty() || !strangers.empty()))
      return;
    if (listed_at == no_epoch && known.empty() && d.clock->now() == no_epoch)
      return;
    for (auto& w : std::exchange(waiting, {}))
      answer(w);
    if (!waiting.empty())
      list_again();
  }

  /// On a large network that takes hours: whoever has waited long enough takes the best of those that were found.
  void answer_early(epoch now) {
    if (std::none_of(waiting.begin(), waiting.end(), [&](auto& w) { return w.since + options.patience <= now; }))
      return;
    auto all = providers();
    std::erase_if(waiting, [&](waiting_selection& w) {
      if (!all || w.since + options.patience > now)
        return false;
      auto found = accounts::choose_unsuspended(*d.look(), w.wanted, *all, options.limits, now);
      bool enough = found.chosen.size() >= w.wanted.wanted;
      if (enough)
        w.answer.deliver(std::move(found));
      return enough;
    });
  }

  void answer(waiting_selection& w) {
    auto all = providers();
    if (!all) {
      w.answer.deliver(to_caf(all.error()));
      return;
    }
    auto found = accounts::choose_unsuspended(*d.look(), w.wanted, *all, options.limits, d.clock->now());
    if (found.chosen.size() < w.wanted.wanted && !w.looked_again && may_list_again())
      waiting.push_back({w.wanted, w.answer, true, w.since});
    else
      w.answer.deliver(std::move(found));
  }

  /// Who came since the last list may be what is missing.
  bool may_list_again() const {
    return options.limits.only.empty() && listed_at != no_epoch && listed_at + options.list_again <= d.clock->now();
  }
  void list_again() {
    listed = false;
    list(d.clock->now());
  }

  result<std::vector<provider>> providers() const {
    std::vector<provider> all;
    WEIR_CHECK(d.look()->each<provider>([&](const stored<provider>& p) { all.push_back(p.value); }));
    return all;
  }

  static constexpr const char* name = "miner_selector";
  selector_impl::pointer self;
  domain d;
  chain_actor chain;
  deal_carrier_actor carrier;
  selector_options options;
  work_queue<address> asking{8};
  bool in_work = false;         ///< what is done at once comes back here: no recursion
  std::set<address> known;      ///< the chain lists them, and they have records
  newcomers strangers;          ///< the others
  std::set<address> unheard;    ///< of both: they are asked for the first time since the start
  bool chain_is_silent = false; ///< until the next tick
  ask_times times;
  epoch listed_at = no_epoch;
  bool listed = false;
  std::vector<waiting_selection> waiting;
};

selector_impl::behavior_type miner_selector(self_of<selector_impl, selector_state> self, domain d, chain_actor chain,
                                            deal_carrier_actor carrier, selector_options options) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.chain = std::move(chain);
  state.carrier = std::move(carrier);
  state.asking = work_queue<address>{options.at_once};
  state.times = ask_times{options.pauses};
  state.options = std::move(options);
  state.start();
  return {
      [self](const selection_request& wanted) { return self->state.select(wanted); },
      [self](const tick& t) { self->state.hear(t); },
  };
}

} // namespace

miner_selector_actor spawn_miner_selector(caf::actor_system& system, domain d, chain_actor chain,
                                          deal_carrier_actor carrier, selector_options options) {
  return system.spawn(miner_selector, std::move(d), std::move(chain), std::move(carrier), std::move(options));
}

} // namespace weir
