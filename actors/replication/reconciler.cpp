#include "actors/replication/reconciler.hpp"

#include "actors/support/prepare.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::datasets {

struct reconciler::frame {
  using actor = reconciler_actor::extend<follows_log, caf::reacts_to<tick>>;

  static actor::behavior_type run(actor::pointer self, std::shared_ptr<reconciler> logic) {
    prepare(self);
    logic->self_ = self;
    const auto& d = logic->domain_;
    const auto state = d.look();
    if (const auto started = logic->start(*state); !started)
      spdlog::error("{}: cannot read the records: {}", logic->name_, to_string(started.error()));
    follow_log(self, d, state->at(), logic->kinds_);
    const auto on_tick = [logic](const tick& t) {
      if (t.now != no_epoch)
        logic->on_tick(t.now);
      logic->work();
    };
    self->request(d.ticker, std::chrono::seconds{30}, atom::subscribe_v, caf::actor_cast<tick_listener>(self))
        .then(on_tick, [logic](const caf::error&) { logic->work(); });
    const auto on_batch = log_handler(self, d, logic->kinds_, [logic](const event& e) { logic->on_event(e); });
    return {
        [self, logic](const reconcile_item& item) {
          auto promise = self->make_response_promise<nothing>();
          logic->next_pass_[item.key].emplace_back([promise](const status& s) mutable {
            s ? promise.deliver(nothing{}) : promise.deliver(to_caf(s.error()));
          });
          logic->mark(item.key);
          logic->work();
          return promise;
        },
        [logic, on_batch](const log_batch& batch) {
          on_batch(batch);
          logic->work();
        },
        on_tick,
    };
  }
};

reconciler_actor reconciler::spawn(caf::actor_system& system, domain d, std::shared_ptr<reconciler> logic,
                                   bool blocks) {
  const bool detach = blocks && d.detach;
  logic->domain_ = std::move(d);
  if (detach)
    return system.spawn<caf::detached>(frame::run, std::move(logic));
  return system.spawn(frame::run, std::move(logic));
}

status reconciler::commit(build_transaction build, const done_function& done) const {
  domain_.commits.commit(self_, std::move(build), done);
  return {};
}

void reconciler::work() {
  if (std::exchange(working_, true)) // a pass that ends at once comes back here
    return;
  for (auto key = queue_.take(); key && !*domain_.stopping; key = queue_.take()) {
    if (auto waiting = next_pass_.extract(*key))
      std::ranges::move(waiting.mapped(), std::back_inserter(this_pass_[*key]));
    const done_function done = [this, key = *key](const status& outcome) { finish(key, outcome); };
    if (const auto started = reconcile(*key, done); !started)
      done(started);
  }
  working_ = false;
}

void reconciler::finish(const std::string& key, const status& outcome) {
  if (*domain_.stopping)
    return;
  if (this_pass_.contains(key) && (!outcome || is_settled(key))) {
    const auto waiting = this_pass_.extract(key);
    for (const auto& answer : waiting.mapped())
      answer(outcome);
  }
  if (outcome) {
    failing_.erase(key);
  } else if (retrying_.insert(key).second) {
    spdlog::warn("{}: {}: {}", name_, key, to_string(outcome.error()));
    auto& wait = failing_.try_emplace(key, backoff{std::chrono::seconds{1}, std::chrono::minutes{30}}).first->second;
    run_after(self_, domain_.commits.timer, wait.next(), [this, key] {
      retrying_.erase(key);
      mark(key);
      work();
    });
  }
  queue_.done(key);
  work();
}

} // namespace weir::datasets
