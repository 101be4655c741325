#include "actors/support/service/service.hpp"

#include "actors/support/chain_view.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/service/commit_batcher.hpp"
#include "actors/support/service/due_times.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <bit>
#include <cstdlib>
#include <set>
#include <unordered_map>

namespace weir {

struct service::frame {
  using actor = service_actor::extend<follows_log, caf::reacts_to<tick>>;
  using response_promise = caf::typed_response_promise<service_response>;
  /// The timer is set again after this long, so that a change of the wall clock is noticed.
  static constexpr std::chrono::milliseconds max_sleep{3'600'000};
  /// A pass that the chain node was too far behind for is also repeated after so many epochs.
  static constexpr epoch_delta out_of_sync_retry = 4;

  frame(service& logic, service_options chosen) : logic{logic}, options{std::move(chosen)}, queue{options.parallel} {}

  static actor::behavior_type run(actor::pointer self, const std::shared_ptr<service>& logic) {
    auto* f = logic->frame_.get();
    prepare(self);
    f->self = self;
    // CAF drops the pending handlers before it calls this, so no coroutine outlives the service.
    self->attach_functor([logic](const caf::error&) { logic->frame_->end(); });
    if (f->parts.consensus)
      f->batcher.emplace(self, f->d.commits.records, f->parts.consensus).use_invariants_of(f->d.commits);
    f->d.directory->subscribe(f->id, f->options.notifications);
    f->publish();
    if (f->is_switched_off())
      return {[self, f](service_request& request) {
                auto promise = self->make_response_promise<service_response>();
                if (request.body.type() == typeid(ping_service))
                  f->answer(std::move(request), promise);
                else if (f->open.size() < max_open_requests)
                  f->open.emplace(++f->received, promise);
                return promise;
              },
              [](const log_batch&) {}, [](const tick&) {}};
    const auto state = f->d.look();
    f->start(*state, f->new_retries());
    if (!f->options.events.empty() || f->options.follows_transactions)
      follow_log(self, f->d, state->at(), f->options.events, f->options.contents);
    ask_actor(self, std::chrono::seconds{30}, f->d.ticker, atom::subscribe_v, tick_listener{self})
        .then([f](const result<tick>& first) { f->on_tick(first ? first->now : no_epoch); });
    const auto on_batch = log_handler(self, f->d, f->options.events, [f](const event& e) { f->logic.on_event(e); });
    return {
        [self, f](service_request& request) {
          auto promise = self->make_response_promise<service_response>();
          f->answer(std::move(request), promise);
          return promise;
        },
        [f, on_batch](const log_batch& batch) {
          if (f->options.follows_transactions)
            for (const auto& t : batch.entries)
              f->logic.on_transaction(*t);
          on_batch(batch);
        },
        [f](const tick& t) { f->on_tick(t.now); },
    };
  }

  /// On a devnet, a test can make one service do nothing without an error. It then answers only pings.
  bool is_switched_off() const {
    const char* name = std::getenv("WEIR_DEVNET_IDLE_SERVICE");
    return name != nullptr && id.name == name && d.world.chain && d.world.chain->is_simulated();
  }

  retry_schedule new_retries() const {
    std::array<std::uint8_t, 8> seed{};
    d.world.random(seed);
    return {options.retries, std::bit_cast<std::uint64_t>(seed)};
  }

  void start(const records::reader& state, retry_schedule retries) {
    const auto started = logic.start(state);
    logic.report_outcome("start", started);
    if (!started) {
      run_after(self, d.commits.timer, retries.next().value_or(options.retries.max),
                [this, retries] { start(*d.look(), retries); });
    }
    publish();
  }

  void end() {
    ended = true;
    for (auto& [number, promise] : std::exchange(open, {}))
      promise.deliver(to_caf(*d.stopping && id.placement != actor_placement::leader_only
                                 ? fail(errc::shutting_down, "The node is stopping.")
                                 : fail(errc::outcome_unknown, "The service stopped during the request, which may "
                                                               "have taken effect. Read the record before retrying.")));
    publish();
  }

  void answer(service_request request, response_promise promise) {
    const auto handler = handlers.find(request.body.type());
    if (handler == handlers.end())
      return static_cast<void>(promise.deliver(
          to_caf(fail(errc::unsupported, "The service does not take this request.", request.body.type().name()))));
    if (open.size() >= max_open_requests)
      return static_cast<void>(promise.deliver(to_caf(fail(errc::overloaded, "Too many requests are open. Retry later.",
                                                           std::string{id.name}, std::to_string(max_open_requests)))));
    const auto number = ++received;
    open.emplace(number, std::move(promise));
    const auto kept = std::make_shared<std::pair<request_context, std::any>>(
        request_context{std::move(request.origin), logic}, std::move(request.body));
    auto reply = [this, number, kept](detail::erased_result& outcome) {
      auto entry = open.extract(number);
      if (entry && outcome.has_failed())
        entry.mapped().deliver(to_caf(outcome.take_error()));
      else if (entry)
        entry.mapped().deliver(service_response{std::make_shared<detail::erased_result>(std::move(outcome))});
      publish();
    };
    handler->second(kept->first, kept->second).on_end(detail::erased_callback::of(std::move(reply)));
    publish();
  }

  void on_tick(epoch now) {
    if (now != no_epoch) {
      logic.on_tick(now);
      for (const auto& key : due_epochs.take_until(now))
        queue.mark(key);
    }
    work();
  }

  /// Passes begin in a later turn, so that the marks of one batch of events lead to one pass.
  void wake() {
    if (!ended && !std::exchange(waking, true))
      actor_wakeup{self,
                   [this] {
                     waking = false;
                     work();
                   }}
          .send();
  }

  void work() {
    std::vector<std::string> keys;
    for (auto key = queue.take(); key && !*d.stopping; key = queue.take())
      keys.push_back(*std::move(key));
    for (auto& taken : keys) {
      const auto key = std::make_shared<const std::string>(std::move(taken));
      due_times.erase(*key);
      due_epochs.erase(*key);
      if (auto waiting = next_pass.extract(*key))
        std::ranges::move(waiting.mapped(), std::back_inserter(this_pass[*key]));
      logic.reconcile(*key).then([this, key](const result<nothing>& outcome) { finish(*key, outcome); });
    }
    publish();
  }

  void finish(const std::string& key, const result<nothing>& outcome) {
    if (*d.stopping)
      return;
    if (outcome) {
      failing.erase(key);
    } else {
      report(key, outcome.error());
      auto& retries = failing.contains(key) ? failing.at(key) : failing.emplace(key, new_retries()).first->second;
      retry_later(key, retries.next());
      if (outcome.error().code == errc::out_of_sync && logic.current_epoch() != no_epoch)
        logic.mark_at(key, logic.current_epoch() + out_of_sync_retry);
    }
    queue.done(key);
    if (this_pass.contains(key) && (!outcome || logic.is_settled(key))) {
      const auto waiting = this_pass.extract(key);
      for (const auto& done : waiting.mapped())
        done(outcome);
    }
    wake();
  }

  /// It uses the timer and not a due time, because a retry must not depend on the wall clock.
  void retry_later(const std::string& key, std::optional<std::chrono::milliseconds> wait) {
    if (!wait)
      failing.erase(key);
    else if (retrying.insert(key).second)
      run_after(self, d.commits.timer, *wait, [this, key] {
        retrying.erase(key);
        logic.mark(key);
      });
  }

  void set_timer() {
    const auto due = due_times.earliest();
    if (!due || (timer_due && *timer_due <= *due))
      return;
    const auto now = d.world.wall();
    const auto wait = std::clamp(std::chrono::milliseconds{due->value - now.value}, {}, max_sleep);
    const unix_ms end{now.value + wait.count()};
    timer_due = end;
    run_after(self, d.commits.timer, wait, [this, now, end] {
      if (timer_due != end) // an earlier timer has replaced this one
        return;
      timer_due.reset();
      // After the clock was set back, each item must work out its time again, or it would wait that much longer.
      const auto reached = d.world.wall();
      for (const auto& key : due_times.take_until(reached < now ? unix_ms{INT64_MAX} : reached))
        queue.mark(key);
      set_timer();
      work();
    });
  }

  void report(const std::string& key, const error& e) {
    spdlog::warn("{}: {}: {}", id.name, key, to_string(e));
    set_last_error(key, e);
  }

  void set_last_error(const std::string& key, const error& e) {
    d.directory->update_status(id, [&](service_status& row) {
      row.last_error = key + ": " + to_string(e);
      row.last_error_time = d.world.wall();
    });
  }

  void publish() {
    d.directory->update_status(id, [this](service_status& row) {
      row.running = !ended;
      row.open_requests = open.size();
      row.answered_requests = received - open.size();
      row.queued = ended ? 0 : queue.size();
      row.failing = ended ? 0 : failing.size() + reported.size();
      row.scheduled = ended ? 0 : due_times.size() + due_epochs.size();
    });
  }

  service& logic;
  service_options options;
  service_id id;
  domain d;
  service_parts parts;
  caf::scheduled_actor* self = nullptr;
  std::optional<commit_batcher> batcher;
  bool waking = false, ended = false;

  std::unordered_map<std::type_index, handler_function> handlers;
  std::unordered_map<std::uint64_t, response_promise> open; ///< by the number of the request
  std::uint64_t received = 0;

  work_queue<std::string> queue;
  keyed_due_times<unix_ms> due_times;
  keyed_due_times<epoch> due_epochs;
  std::optional<unix_ms> timer_due;
  std::map<std::string, retry_schedule> failing;
  std::set<std::string> retrying;
  std::set<std::string> reported; ///< failing by `report_outcome`
  std::string logged_error;       ///< the newest error of those
  std::map<std::string, std::vector<task_promise<nothing>>> next_pass, this_pass;
};

service::service(service_options options) : frame_{std::make_unique<frame>(*this, std::move(options))} {
  serve_with<reconcile_key>([this](const request_context&, const reconcile_key& q) { return await_pass(q.key); });
  serve_with<notification>([this](const request_context&, const notification& change) {
    on_notification(change);
    return task<nothing>{nothing{}};
  });
  serve_with<ping_service>([](const request_context&, const ping_service&) { return task<nothing>{nothing{}}; });
  serve_with<remove_owner_data>(
      [this](const request_context&, const remove_owner_data& q) { return remove_owned(q.owner); });
}

service::~service() = default;

service_actor service::spawn(caf::actor_system& system, const service_id& id, domain d, service_parts parts,
                             std::shared_ptr<service> logic) {
  std::vector<std::type_index> requests;
  for (const auto& [request, handler] : logic->frame_->handlers)
    requests.push_back(request);
  d.directory->set_handlers(id, std::move(requests));
  logic->frame_->id = id;
  logic->frame_->d = std::move(d);
  logic->frame_->parts = std::move(parts);
  return system.spawn(frame::run, std::move(logic));
}

void service::add_handler(std::type_index request, handler_function handler) {
  frame_->handlers[request] = std::move(handler);
}

const domain& service::env() const {
  return frame_->d;
}

caf::scheduled_actor* service::self() const {
  return frame_->self;
}

void service::mark(const std::string& key) {
  frame_->queue.mark(key);
  frame_->wake();
}

void service::mark_at(const std::string& key, unix_ms due) {
  frame_->due_times.add(key, due);
  frame_->set_timer();
}

void service::mark_at(const std::string& key, epoch due) {
  if (current_epoch() != no_epoch && due <= current_epoch())
    return mark(key);
  frame_->due_epochs.add(key, due);
}

task<nothing> service::await_pass(const std::string& key) {
  mark(key);
  return frame_->next_pass[key].emplace_back().get_task();
}

std::size_t service::queued_items() const {
  return frame_->queue.size();
}

void service::report_outcome(const std::string& what, const status& outcome) {
  auto& f = *frame_;
  if (*f.d.stopping || (outcome && f.reported.erase(what) == 0))
    return;
  if (!outcome) {
    const auto text = to_string(outcome.error());
    const bool is_news = std::exchange(f.logged_error, text) != text || f.reported.empty();
    if (f.reported.insert(what).second && is_news)
      f.report(what, outcome.error());
    else
      f.set_last_error(what, outcome.error());
  }
  f.publish();
}

void service::run_detached(std::string what, task<nothing> work) {
  std::move(work).then([this, what = std::move(what)](const result<nothing>& outcome) {
    if (!outcome && !*env().stopping)
      frame_->report(what, outcome.error());
  });
}

task<nothing> service::commit(build_transaction build, commit_options options) const {
  const task_promise<nothing> done;
  env().commits.commit(
      self(), std::move(build), [done](const status& s) { done(to_result(s)); }, std::move(options));
  return done.get_task();
}

task<nothing> service::commit_for(const caller& who, build_transaction build, commit_options options) const {
  if (const auto require = frame_->parts.require_credential; require != nullptr && !who.token_hash.empty())
    build = [this, unchecked = std::move(build), who,
             require](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto t, unchecked(newest));
      if (!t.empty()) // An empty one may follow an attempt that has revoked the credential itself.
        WEIR_CHECK(require(who, newest, now(), t));
      return t;
    };
  if (!who.owner.value.empty() && !env().cluster) // a client is told at once that the disk refuses writes
    options.patient = false;
  if (!frame_->batcher)
    return commit(std::move(build), std::move(options));
  const task_promise<nothing> done;
  frame_->batcher->commit(
      std::move(build), [done](const status& s) { done(to_result(s)); }, options.conflicts);
  return done.get_task();
}

} // namespace weir
