#include "actors/filecoin/deals/tracker/chain_watcher.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/chain_notifier.hpp"
#include "actors/support/service/directory.hpp"
#include "messages/support/log.hpp"

namespace weir {

using records::fact;

namespace {

constexpr std::chrono::seconds again_after{2};

struct chain_watcher_state {
  explicit chain_watcher_state(chain_watcher_actor::pointer self) : self{self} {}

  void subscribe() {
    self->request(chain, std::chrono::seconds{30}, atom::subscribe_v, chain_listener{self})
        .then([](nothing) {},
              [this](const caf::error& e) {
                hear(chain_health{from_caf(e)});
                run_after(self, d.commits.timer, again_after, [this] { subscribe(); });
              });
  }

  void hear(const head_changes& heads) {
    std::uint64_t reverted = 0;
    for (auto& change : heads.changes) {
      if (change.what == head_change::kind::revert)
        ++reverted;
      else
        head = change.at;
    }
    finalized = std::max(finalized, heads.finalized);
    notifier.observe(d);
    if (d.world.chain)
      d.world.chain->on_head(head.height, head.timestamp);
    if (std::exchange(problem, {errc::none, {}, {}, {}}).code != errc::none)
      say(event_kind::chain_back, {fact("head", head.height)});
    if (reverted > 0)
      say(event_kind::chain_reorg, {fact("reverted", reverted), fact("head", head.height)});
    // The ticker sets the domain's clock, which the subscribers read.
    self->request(d.ticker, std::chrono::seconds{30}, tick{head.height, finalized})
        .then([this] { notifier.observe(d); }, [this](const caf::error&) { notifier.observe(d); });
    d.directory->notify(apply_heads{heads});
  }

  /// It is back with its next head, which comes at once: before that nobody knows where it is.
  void hear(const chain_health& health) {
    if (health.problem.code == errc::none)
      return;
    if (d.world.chain)
      d.world.chain->on_connection_lost();
    bool was_good = problem.code == errc::none;
    problem = health.problem;
    if (was_good)
      say(event_kind::chain_lost,
          {fact("code", std::string{to_string(problem.code)}), fact("message", problem.message)});
  }

  void say(event_kind kind, records::facts fields) {
    if (d.cluster && !d.cluster->leading) // only the leader's view of the chain affects deals
      return;
    auto said = std::make_shared<bool>(false);
    auto build = [kind, fields, said](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      if (!std::exchange(*said, true))
        t.say(kind, "chain", {}, fields);
      return t;
    };
    d.commits.commit(self, build, [this, kind](const status& s) {
      if (!s && !*d.stopping)
        spdlog::warn("chain_watcher: cannot commit the event {}: {}", to_string(kind), to_string(s.error()));
    });
  }

  static constexpr const char* name = "chain_watcher";
  chain_watcher_actor::pointer self;
  domain d;
  chain_actor chain;
  chain_notifier notifier;
  tipset head;
  epoch finalized = no_epoch;
  error problem{errc::none, {}, {}, {}};
};

chain_watcher_actor::behavior_type chain_watcher(self_of<chain_watcher_actor, chain_watcher_state> self, domain d,
                                                 chain_actor chain) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  state.chain = std::move(chain);
  state.subscribe();
  return {
      [self](const head_changes& heads) { self->state.hear(heads); },
      [self](const chain_health& health) { self->state.hear(health); },
      [self](atom::status) { return self->state.problem; },
  };
}

} // namespace

chain_watcher_actor spawn_chain_watcher(caf::actor_system& system, domain d, chain_actor chain) {
  return system.spawn(chain_watcher, std::move(d), std::move(chain));
}

} // namespace weir
