#include "actors/ipfs/pins/pin_queue.hpp"

#include "actors/ipfs/callback_task.hpp"
#include "actors/ipfs/fetch_scheduler.hpp"
#include "actors/ipfs/fetches.hpp"
#include "actors/ipfs/public_indexer.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "actors/store/holdings/pins.hpp"
#include "actors/store/holdings/usage.hpp"
#include "actors/support/service/stall_detector.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace pin_queueing {

using records::fact;

/// A fetch counts as stalled after `stall_timeout`. Giving up its place cancels its dials, so that takes a longer
/// silence.
constexpr std::chrono::seconds stall_timeout{1}, deferral_timeout{2};

/// What the working thread tells the service.
struct fetch_meter {
  std::atomic<std::uint64_t> blocks{0}, bytes{0};
};

/// The coroutine of the fetch owns it, so the work stops when the service exits.
struct running_fetch {
  dag_fetch request;
  scoped_stop stop{};
  std::shared_ptr<fetch_meter> meter = std::make_shared<fetch_meter>();
  bool is_idle = false; ///< its transfer has been stalled for `deferral_timeout`
  bool is_deferring = false;

  fetch_key key() const { return {request.owner, request.id}; }
};

content content_of(const dag_fetch& request, const uploaded& dag, epoch now, unix_ms time) {
  const open_upload settings{.owner = request.owner,
                             .name = request.name.empty() ? request.cid.text() : request.name,
                             .bucket_name = request.bucket_name,
                             .copies = request.copies,
                             .may_be_dropped = request.may_be_dropped,
                             .providers = request.providers,
                             .allow_padding = request.allow_padding,
                             .encryption = request.encryption};
  return make_content(content_id{request.id}, settings, dag, now, time);
}

void record_outcome(const result<uploaded>& outcome, const fetch_meter& meter, dag_fetch& f, transaction_builder& t) {
  f.state = outcome ? fetch_state::done : fetch_state::failed;
  f.blocks = outcome ? outcome->blocks : meter.blocks.load();
  f.bytes = outcome ? outcome->dag_size : meter.bytes.load();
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
}

class pin_queue : public service {
public:
  explicit pin_queue(pin_queue_parts parts)
      : service{{.events = {event_kind::fetch_queued, event_kind::fetch_removed, event_kind::fetch_done,
                            event_kind::service_pin_removed}}},
        parts_{std::move(parts)} {}

private:
  status start(const records::reader& state) override {
    std::vector<std::tuple<unix_ms, fetch_key, bool>> by_age;
    WEIR_CHECK(state.each<dag_fetch>([&](const stored<dag_fetch>& f) {
      by_age.emplace_back(f.value.created, fetch_key{f.value.owner, f.value.id}, f.value.is_finished());
    }));
    WEIR_CHECK(state.each<replaced_content>([this](const stored<replaced_content>& r) { mark(r.value.owner.value); }));
    WEIR_TRY(const auto holders, parts_.worker.unreleased());
    std::vector<std::string> unneeded;
    for (const auto& [owner, id] : holders) {
      WEIR_TRY(const auto request, find_unfinished({owner, id}));
      if (!request)
        unneeded.push_back(id);
    }
    has_started_ = true;
    std::ranges::sort(by_age);
    for (const auto& [created, key, is_finished] : by_age)
      is_finished ? remember_finished(key) : scheduler_.add(key);
    for (const auto& id : unneeded)
      std::ignore = release(id);
    schedule();
    return {};
  }

  void on_event(const event& e) override {
    const fetch_key key{e.owner, e.subject};
    if (!has_started_)
      return;
    if (e.kind == event_kind::fetch_queued) {
      scheduler_.add(key);
      return schedule();
    }
    if (e.kind != event_kind::fetch_removed)
      return mark(e.owner.value);
    if (const auto kept = finished_.find(key.owner); kept != finished_.end() && std::erase(kept->second, key.id) > 0)
      return;
    if (const auto fetch = running_.find(key); fetch != running_.end())
      fetch->second->stop.source.request_stop();
    else
      std::ignore = release(key.id);
  }

  task<nothing> reconcile(const std::string& key) override {
    for (bool more = true; more;)
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) {
        auto t = remove_next_replaced(state, owner_id{key}, clock_reading{env()});
        more = t && !t->empty();
        return t;
      }));
    co_return nothing{};
  }

  result<std::optional<dag_fetch>> find_unfinished(const fetch_key& key) const {
    WEIR_TRY(auto found, newest()->find<dag_fetch>({key.owner, key.id}));
    return found && !found->value.is_finished() ? std::optional{std::move(found->value)} : std::nullopt;
  }

  /// Starts the fetches that have a place, and defers the idle ones that must give theirs up.
  void schedule() {
    while (const auto key = scheduler_.take()) {
      auto request = find_unfinished(*key);
      report_outcome("reading a fetch", to_status(request));
      if (!request)
        queue_later(*key);
      if (request && *request)
        std::ignore = run(**std::move(request));
      else
        scheduler_.finish(*key);
    }
    for (const auto& [key, fetch] : running_)
      if (fetch->is_idle && scheduler_.set_stalled(key, true)) {
        fetch->is_deferring = true;
        fetch->stop.source.request_stop();
      }
  }

  void leave(const fetch_key& key, bool deferred) {
    running_.erase(key);
    scheduler_.finish(key, deferred);
    schedule();
  }

  /// The steps of one fetch. When the node stops they end without a trace, and the next start repeats them.
  task<nothing> run(dag_fetch request) {
    running_fetch fetch{std::move(request)};
    const auto key = fetch.key();
    running_[key] = &fetch;
    WEIR_AWAIT_RESULT(auto outcome, transfer(fetch));
    fetch.is_idle = false;
    const auto wanted = find_unfinished(key);
    if (!wanted && !*env().stopping) {
      retry_later(key, wanted.error());
      co_return nothing{};
    }
    if (wanted && !*wanted) {
      outcome = fail(errc::cancelled, "The fetch was removed.");
    } else if (!outcome && outcome.error().code == errc::cancelled && fetch.is_deferring) {
      leave(key, true);
      co_return nothing{};
    } else if (outcome && !*env().stopping) {
      WEIR_AWAIT_RESULT(outcome, keep(fetch.request, *outcome));
    }
    if (*env().stopping) {
      running_.erase(key);
      co_return nothing{};
    }
    if (!outcome && (accounts::is_disk_full(outcome.error()) || is_disk_wait(outcome.error()))) {
      retry_later(key, outcome.error());
      co_return nothing{};
    }
    if (outcome)
      disk_retries_.reset();
    WEIR_AWAIT_RESULT(std::ignore, release(key.id));
    WEIR_AWAIT_RESULT(std::ignore, update(key, [&](dag_fetch& f, transaction_builder& t) {
                        f.finished = now();
                        record_outcome(outcome, *fetch.meter, f, t);
                      }));
    remember_finished(key);
    leave(key, false);
    co_return nothing{};
  }

  task<uploaded> transfer(running_fetch& fetch) {
    if (fetch.request.state == fetch_state::queued)
      std::ignore = update(fetch.key(), [](dag_fetch& f, transaction_builder& t) {
        f.state = fetch_state::fetching;
        t.say(event_kind::fetch_started, f.id, f.owner, {fact("cid", f.cid)});
      });
    auto& room = reservations_[fetch.request.id];
    if (!room)
      room = std::make_shared<accounts::reservation>(env().commits.records, fetch.request.owner, content_id{});
    const auto is_transferring = std::make_shared<bool>(true);
    const stall_detector detector{self(), env().commits.timer, stall_timeout,
                                  [&](bool stalled) { on_stall_change(fetch, stalled, is_transferring); }};
    auto on_progress = [meter = fetch.meter, report = detector.reporter()](const dag_totals& totals) {
      if (totals.blocks <= meter->blocks) // The totals start again after a copy from cluster members.
        return;
      meter->bytes = std::max(meter->bytes.load(), totals.bytes);
      meter->blocks = totals.blocks;
      report();
    };
    const auto begin = [&](const std::function<void(result<uploaded>)>& done) {
      auto work = [worker = parts_.with_member_blocks(parts_.worker, env(), fetch.request), request = fetch.request,
                   room, on_progress, done, stop = fetch.stop.source.get_token()] {
        return worker.start(request, on_progress, stop, room, done);
      };
      run_blocking(pool_lane::transfer, std::move(work)).then([done](const result<nothing>& started) {
        if (!started)
          done(started.error());
      });
    };
    WEIR_AWAIT_RESULT(auto fetched, callback_task<uploaded>(self(), begin));
    co_return fetched;
  }

  /// `transfer_alive` expires with the transfer.
  void on_stall_change(running_fetch& fetch, bool stalled, const std::weak_ptr<bool>& transfer_alive) {
    const dag_totals totals{fetch.meter->blocks, fetch.meter->bytes};
    fetch.is_idle = false;
    scheduler_.set_stalled(fetch.key(), stalled);
    if (stalled)
      run_after(self(), env().commits.timer, deferral_timeout, [this, &fetch, transfer_alive, totals] {
        if (transfer_alive.expired() || fetch.meter->blocks != totals.blocks)
          return;
        fetch.is_idle = true;
        schedule();
      });
    else
      std::ignore = update(fetch.key(), [totals](dag_fetch& f, transaction_builder& t) {
        f.blocks = totals.blocks;
        f.bytes = totals.bytes;
        t.say(event_kind::fetch_progress, f.id, f.owner,
              {fact("cid", f.cid), fact("blocks", f.blocks), fact("bytes", f.bytes)});
      });
    schedule();
  }

  /// Makes the fetched DAG a pin or a content, and public if the fetch asks for that. Returns `sizes`.
  task<uploaded> keep(const dag_fetch& request, uploaded sizes) {
    const content_id id{request.id};
    publish_root root{request.cid, request.owner, id};
    if (request.as_content) {
      WEIR_AWAIT_CHECK(create_content(content_of(request, sizes, current_epoch(), now())));
    } else {
      root = {request.cid, pins_as(request.owner), {}};
      WEIR_AWAIT_CHECK(
          ask(own_timeout, parts_.keeper,
              add_fetched_pin{
                  {root.owner, request.cid, request.recursive, request.name}, id, sizes.blocks, sizes.dag_size}));
    }
    crash_point("fetch.kept");
    if (request.is_public)
      WEIR_AWAIT_CHECK(ask(root));
    co_return sizes;
  }

  task<nothing> create_content(content made) {
    auto build = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_CHECK(state.get<dag_fetch>({made.owner, made.id.value}));
      WEIR_TRY(auto t, create_fetched(state, env().records(), made, clock_reading{env()}));
      if (!t.empty())
        WEIR_CHECK(parts_.replicate(env(), state, made, t));
      t.must_be_present<dag_fetch>({made.owner, made.id.value});
      return t;
    };
    WEIR_AWAIT_CHECK(commit(build, {.patient = false}));
    WEIR_AWAIT_CHECK(await_copies(made.id));
    co_return nothing{};
  }

  task<nothing> await_copies(const content_id& id) {
    const task_promise<nothing> done;
    parts_.await_copies(self(), env(), id, [done](const status& s) { done(to_result(s)); });
    return done.get_task();
  }

  /// An accepted fetch waits for room on the disk instead of failing.
  void retry_later(const fetch_key& key, const error& why) {
    spdlog::warn("fetch {}: will retry: {}", key.id, to_string(why));
    reservations_.erase(key.id);
    leave(key, false);
    queue_later(key);
  }

  void queue_later(const fetch_key& key) {
    run_after(self(), env().commits.timer, disk_retries_.next().value_or(stall_timeout), [this, key] {
      scheduler_.add(key);
      schedule();
    });
  }

  /// Changes the record, unless the fetch has been removed or has finished.
  task<nothing> update(fetch_key key, std::function<void(dag_fetch&, transaction_builder&)> change) {
    auto build = [&](const records::reader& state) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto before, state.find<dag_fetch>({key.owner, key.id}));
      if (!before || before->value.is_finished())
        return t;
      auto after = before->value;
      change(after, t);
      t.update(*before, after);
      return t;
    };
    WEIR_AWAIT_RESULT(const auto updated, commit(build));
    if (!updated)
      spdlog::warn("fetch {}: cannot update its record: {}", key.id, to_string(updated.error()));
    co_return updated;
  }

  task<nothing> release(std::string id) {
    reservations_.erase(id);
    WEIR_AWAIT_RESULT(const auto released,
                      run_blocking(pool_lane::file, [worker = parts_.worker, id] { return worker.release(id); }));
    if (!released)
      spdlog::warn("fetch {}: its blocks are kept until the next start: {}", id, to_string(released.error()));
    co_return released;
  }

  /// Deletes the owner's oldest finished fetch when there are too many. After an error the next start tries again.
  void remember_finished(const fetch_key& key) {
    auto& ids = finished_[key.owner];
    ids.push_back(key.id);
    if (ids.size() <= max_finished_fetches_per_owner)
      return;
    env().commits.commit_or_report(
        self(), "cannot delete a finished fetch",
        [owner = key.owner, id = ids.front()](const records::reader& state) -> result<transaction_builder> {
          WEIR_TRY(const auto oldest, state.get<dag_fetch>({owner, id}));
          transaction_builder t;
          t.remove(oldest);
          return t;
        });
    ids.pop_front();
  }

  pin_queue_parts parts_;
  bool has_started_ = false; ///< until then events are ignored, because `start` reads their records
  fetch_scheduler scheduler_;
  std::map<fetch_key, running_fetch*> running_;
  std::map<owner_id, std::deque<std::string>> finished_;                       ///< oldest first
  std::map<std::string, std::shared_ptr<accounts::reservation>> reservations_; ///< of running and deferred fetches
  retry_schedule disk_retries_{{.first = std::chrono::seconds{1}}};
};

} // namespace pin_queueing

std::shared_ptr<service> make_pin_queue(pin_queue_parts parts) {
  return std::make_shared<pin_queueing::pin_queue>(std::move(parts));
}

} // namespace weir::ipfs
