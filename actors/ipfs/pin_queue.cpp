#include "actors/ipfs/pin_queue.hpp"

#include "actors/accounts/usage.hpp"
#include "actors/content/pins.hpp"
#include "actors/deals/rollup_rules.hpp"
#include "actors/ipfs/fetch_scheduler.hpp"
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

#include <caf/typed_response_promise.hpp>

namespace weir {

namespace pin_queueing {

using records::fact;
using queue_impl = pin_queue_actor::extend<follows_log>;
using task_actor = caf::typed_actor<caf::replies_to<atom::start>::with<nothing>>;

constexpr std::chrono::seconds progress_interval{1};
constexpr std::size_t max_single_blocks = 32;
constexpr auto no_timeout = caf::infinite; // infinite: the time grows with the DAG, and a fetch has its own timeout

std::vector<event_kind> followed() {
  return {event_kind::fetch_queued, event_kind::fetch_removed};
}

task_actor::behavior_type task(task_actor::pointer self, std::function<status()> work) {
  return {[self, work = std::move(work)](atom::start) {
    self->quit();
    return reply(work());
  }};
}

/// What a worker thread tells the actor.
struct fetch_meter {
  std::atomic<std::uint64_t> blocks{0}, bytes{0};
  content fetched; ///< read after the worker has ended
};

struct running_fetch {
  dag_fetch request;
  std::stop_source stop{};
  std::shared_ptr<fetch_meter> meter = std::make_shared<fetch_meter>();
  std::uint64_t reported_blocks = 0;
  unsigned idle_intervals = 0;
  bool transferring = true, deferring = false;
};

content content_of(const dag_fetch& request, content made, epoch now, unix_ms time) {
  made.id = content_id{request.id};
  made.owner = request.owner;
  made.name = request.name.empty() ? request.cid.text() : request.name;
  made.copies = request.copies;
  made.bucket_name = request.bucket_name;
  made.providers = request.providers;
  made.may_be_dropped = request.may_be_dropped;
  made.allow_padding = request.allow_padding;
  if (!ffs::instance_of(request.owner).value.empty())
    made.use = content_use::stage; // as for an upload, a storage config decides about deals
  made.created_at = now;
  made.created = time;
  reach(made, content_state::stored, now, time);
  return made;
}

struct queue_state {
  explicit queue_state(queue_impl::pointer self) : self{self} {}
  queue_state(const queue_state&) = delete;
  queue_state& operator=(const queue_state&) = delete;
  ~queue_state() {
    stop_single_blocks.request_stop();
    for (auto& [key, fetch] : running)
      fetch.stop.request_stop();
  }

  status start() {
    const auto state = d.look();
    follow_log(self, d, state->at(), followed());
    std::vector<std::tuple<unix_ms, fetch_key, bool>> by_age;
    WEIR_CHECK(state->each<dag_fetch>([&](const stored<dag_fetch>& f) {
      by_age.emplace_back(f.value.created, fetch_key{f.value.owner, f.value.id}, f.value.is_finished());
    }));
    std::ranges::sort(by_age);
    for (const auto& [created, key, is_finished] : by_age)
      is_finished ? remember_finished(key) : scheduler.add(key);
    WEIR_TRY(const auto holders, worker.unreleased());
    for (const auto& [owner, id] : holders)
      if (!find_unfinished({owner, id}))
        release(id);
    schedule();
    return {};
  }

  void on_event(const event& e) {
    const fetch_key key{e.owner, e.subject};
    if (e.kind == event_kind::fetch_queued) {
      scheduler.add(key);
      return schedule();
    }
    if (const auto kept = finished.find(key.owner); kept != finished.end() && std::erase(kept->second, key.id) > 0)
      return;
    if (const auto fetch = running.find(key); fetch != running.end())
      fetch->second.stop.request_stop();
    else
      release(key.id);
  }

  std::optional<dag_fetch> find_unfinished(const fetch_key& key) const {
    auto found = d.look()->find<dag_fetch>({key.owner, key.id}).value_or(std::nullopt);
    return found && !found->value.is_finished() ? std::optional{std::move(found->value)} : std::nullopt;
  }

  void schedule() {
    while (const auto key = scheduler.take())
      if (auto request = find_unfinished(*key))
        transfer(*key, *std::move(request));
      else
        scheduler.finish(*key);
    if (!running.empty() && !std::exchange(report_due, true))
      run_after(self, d.commits.timer, progress_interval, [this] { report_progress(); });
  }

  /// Runs blocking work on a thread of its own. `then` is not called once the node is stopping.
  void run_task(std::function<status()> work, const commit_done& then) {
    const auto thread =
        d.detach ? self->spawn<caf::detached>(task, std::move(work)) : self->spawn(task, std::move(work));
    ask<nothing>(thread, then, atom::start_v);
  }

  template <class Answer, class Handle, class Message>
  void ask(const Handle& to, const commit_done& then, Message message) {
    auto unless_stopping = [stopping = d.stopping, then](const status& s) {
      if (!stopping->load())
        then(s);
    };
    request_by(
        self, to, no_timeout, [unless_stopping](const Answer&) { unless_stopping({}); },
        [unless_stopping](const caf::error& e) { unless_stopping(from_caf(e)); }, std::move(message));
  }

  /// Changes the record, unless the fetch has been removed or has finished.
  void update(const fetch_key& key, const std::function<void(dag_fetch&, transaction_builder&)>& change,
              const commit_done& then = {}) {
    auto build = [key, change](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto before, newest.find<dag_fetch>({key.owner, key.id}));
      if (!before || before->value.is_finished())
        return t;
      auto after = before->value;
      change(after, t);
      t.update(*before, after);
      return t;
    };
    d.commits.commit(self, build, [key, then](const status& s) {
      if (!s)
        spdlog::warn("fetch {}: cannot update its record: {}", key.id, to_string(s.error()));
      if (then)
        then(s);
    });
  }

  // The steps of a fetch: transfer, keep, publish, finish.

  void transfer(const fetch_key& key, dag_fetch request) {
    const auto& fetch = running.emplace(key, running_fetch{std::move(request)}).first->second;
    if (fetch.request.state == fetch_state::queued)
      update(key, [](dag_fetch& f, transaction_builder& t) {
        f.state = fetch_state::fetching;
        t.say(event_kind::fetch_started, f.id, f.owner, {fact("cid", f.cid)});
      });
    auto& room = reservations[key.id];
    if (!room)
      room = std::make_shared<accounts::reservation>(d.commits.records, key.owner, content_id{});
    auto work = [worker = worker, request = fetch.request, meter = fetch.meter, room,
                 stop = fetch.stop.get_token()]() -> status {
      auto on_progress = [meter](const dag_totals& totals) {
        meter->blocks = std::max(meter->blocks.load(), totals.blocks);
        meter->bytes = std::max(meter->bytes.load(), totals.bytes);
      };
      WEIR_TRY(meter->fetched, worker.fetch(request, on_progress, stop, room));
      return {};
    };
    run_task(work, [this, key](const status& s) { keep(key, s); });
  }

  void keep(const fetch_key& key, const status& transferred) {
    auto& fetch = running.at(key);
    fetch.transferring = false;
    if (!find_unfinished(key))
      return finish(key, fail(errc::cancelled, "The fetch was removed."));
    if (!transferred && transferred.error().code == errc::cancelled && fetch.deferring)
      return leave(key, true);
    if (!transferred)
      return finish(key, transferred);
    const auto& request = fetch.request;
    const auto& sizes = fetch.meter->fetched;
    auto next = [this, key](const status& s) { s ? publish(key) : finish(key, s); };
    if (!request.as_content)
      return ask<pin>(caf::actor_cast<pin_adder_actor>(keeper), next,
                      add_fetched_pin{{pins_as(request.owner), request.cid, request.recursive, request.name},
                                      content_id{request.id},
                                      sizes.blocks,
                                      sizes.dag_size});
    auto build = [this, key, made = content_of(request, sizes, d.clock->now(), d.world.wall())](
                     const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY([[maybe_unused]] const auto still_wanted, newest.get<dag_fetch>({key.owner, key.id}));
      WEIR_TRY(auto t, create_fetched(newest, d.records(), made));
      t.must_be_present<dag_fetch>({key.owner, key.id});
      return t;
    };
    d.commits.commit(self, build, next, {.patient = false});
  }

  void publish(const fetch_key& key) {
    crash_point("fetch.kept");
    const auto& request = running.at(key).request;
    if (!request.is_public)
      return finish(key, {});
    ask<nothing>(
        indexer, [this, key](const status& s) { finish(key, s); },
        request.as_content ? publish_root{request.cid, request.owner, content_id{request.id}}
                           : publish_root{request.cid, pins_as(request.owner), {}});
  }

  /// An accepted fetch waits for room on the disk instead of failing.
  void retry_later(const fetch_key& key, const error& why) {
    spdlog::warn("fetch {}: will retry: {}", key.id, to_string(why));
    reservations.erase(key.id);
    leave(key, false);
    run_after(self, d.commits.timer, disk_retry.next(), [this, key] {
      scheduler.add(key);
      schedule();
    });
  }

  void finish(const fetch_key& key, const status& outcome) {
    if (!outcome && accounts::is_disk_full(outcome.error()))
      return retry_later(key, outcome.error());
    if (outcome)
      disk_retry.reset();
    auto change = [outcome, meter = running.at(key).meter, now = d.world.wall()](dag_fetch& f, transaction_builder& t) {
      f.finished = now;
      f.state = outcome ? fetch_state::done : fetch_state::failed;
      f.blocks = outcome ? meter->fetched.blocks : meter->blocks.load();
      f.bytes = outcome ? meter->fetched.dag_size : meter->bytes.load();
      if (outcome) {
        t.say(event_kind::fetch_done, f.id, f.owner,
              {fact("cid", f.cid), fact("blocks", f.blocks), fact("bytes", f.bytes)});
        return;
      }
      const auto& e = outcome.error();
      const bool has_value = !e.value.empty() && e.code != errc::io; // that of errc::io is a path on the server
      f.problem = {e.code, e.message + (!has_value ? "" : " (" + e.value + ")")};
      t.say(event_kind::fetch_failed, f.id, f.owner,
            {fact("cid", f.cid), fact("code", std::string{to_string(e.code)}), fact("message", f.problem.message)});
    };
    release(key.id, [this, key, change] {
      update(key, change, [this, key](const status&) {
        remember_finished(key);
        leave(key, false);
      });
    });
  }

  void leave(const fetch_key& key, bool deferred) {
    running.erase(key);
    scheduler.finish(key, deferred);
    schedule();
  }

  void release(const std::string& id, const std::function<void()>& then = {}) {
    reservations.erase(id);
    run_task([worker = worker, id] { return worker.release(id); },
             [id, then](const status& s) {
               if (!s)
                 spdlog::warn("fetch {}: its blocks are kept until the next start: {}", id, to_string(s.error()));
               if (then)
                 then();
             });
  }

  /// Deletes the owner's oldest finished fetch when there are too many.
  void remember_finished(const fetch_key& key) {
    auto& ids = finished[key.owner];
    ids.push_back(key.id);
    if (ids.size() <= max_finished_fetches_per_owner)
      return;
    auto build = [owner = key.owner, id = ids.front()](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(const auto oldest, newest.get<dag_fetch>({owner, id}));
      transaction_builder t;
      t.remove(oldest);
      return t;
    };
    ids.pop_front();
    d.commits.commit(self, build, [](const status&) {}); // the next start tries again
  }

  void report_progress() {
    report_due = false;
    for (auto& [key, fetch] : running) {
      const dag_totals now{fetch.meter->blocks, fetch.meter->bytes};
      const bool advanced = std::exchange(fetch.reported_blocks, now.blocks) != now.blocks;
      fetch.idle_intervals = advanced ? 0 : fetch.idle_intervals + 1;
      if (!fetch.transferring)
        continue;
      // Giving up a place cancels the dials, so that takes a longer silence than counting as stalled.
      if (scheduler.set_stalled(key, !advanced) && fetch.idle_intervals > 2) {
        fetch.deferring = true;
        fetch.stop.request_stop();
      }
      if (advanced)
        update(key, [now](dag_fetch& f, transaction_builder& t) {
          f.blocks = now.blocks;
          f.bytes = now.bytes;
          t.say(event_kind::fetch_progress, f.id, f.owner,
                {fact("cid", f.cid), fact("blocks", f.blocks), fact("bytes", f.bytes)});
        });
    }
    schedule();
  }

  caf::result<chunk> fetch_one(const fetch_block& request) {
    if (single_blocks >= max_single_blocks)
      return to_caf(fail(errc::overloaded, "Too many single blocks are being fetched. Try again later.", {},
                         std::to_string(max_single_blocks)));
    ++single_blocks;
    auto answer = self->make_response_promise<chunk>();
    auto block = std::make_shared<chunk>();
    auto work = [worker = worker, request, block, stop = stop_single_blocks.get_token()]() -> status {
      WEIR_TRY(*block, worker.fetch_one(request, stop));
      return {};
    };
    run_task(work, [this, answer, block](const status& s) mutable {
      --single_blocks;
      s ? answer.deliver(*block) : answer.deliver(to_caf(s.error()));
    });
    return answer;
  }

  static constexpr const char* name = "pin_queue";
  queue_impl::pointer self;
  domain d;
  fetch_worker worker;
  keeper_actor keeper;
  public_indexer_actor indexer;
  fetch_scheduler scheduler;
  std::map<fetch_key, running_fetch> running;
  std::map<owner_id, std::deque<std::string>> finished;                       ///< oldest first
  std::map<std::string, std::shared_ptr<accounts::reservation>> reservations; ///< of running and deferred fetches
  backoff disk_retry{.first = std::chrono::seconds{1}};
  bool report_due = false;
  std::size_t single_blocks = 0;
  std::stop_source stop_single_blocks;
};

queue_impl::behavior_type queue(self_of<queue_impl, queue_state> self, domain d, pin_queue_parts parts,
                                bool runs_queue) {
  prepare(self);
  auto& state = self->state;
  state.worker = {d.commits.records, std::move(parts.ledger), std::move(parts.network)};
  state.d = std::move(d);
  state.keeper = std::move(parts.keeper);
  state.indexer = std::move(parts.indexer);
  if (const auto started = runs_queue ? state.start() : status{}; !started)
    spdlog::error("cannot resume the pin queue: {}", to_string(started.error()));
  return {
      [self](const fetch_block& request) { return self->state.fetch_one(request); },
      log_handler(self, state.d, followed(), [self](const event& e) { self->state.on_event(e); }),
  };
}

} // namespace pin_queueing

pin_queue_actor spawn_pin_queue(caf::actor_system& system, domain d, pin_queue_parts parts) {
  return system.spawn(pin_queueing::queue, std::move(d), std::move(parts), true);
}

pin_queue_actor spawn_block_fetcher(caf::actor_system& system, domain d, pin_queue_parts parts) {
  return system.spawn(pin_queueing::queue, std::move(d), std::move(parts), false);
}

} // namespace weir
