#include "actors/cluster/replication/pins.hpp"
#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <caf/send.hpp>

namespace weir::cluster {

namespace tracking {

constexpr std::size_t max_queued = 4096, max_retries = 4096, scan_slice = 256;
constexpr std::int64_t min_rescan_delay_ms = 60'000;
/// Seconds without progress after which a first attempt gives way to pins that wait. They double with each attempt.
constexpr std::uint32_t search_stall_seconds = 2, copy_stall_seconds = 10;

std::vector<event_kind> followed() {
  using enum event_kind;
  return {allocation_changed, allocation_removed, replica_stored, replica_failed,
          member_changed,     member_removed,     member_seen,    member_failed};
}

tracker_state::~tracker_state() {
  for (auto& [id, running] : jobs)
    running.stop.request_stop();
}

/// Nothing is fetched or deleted until this member has caught up.
void tracker_state::start() {
  auto again = [this](const caf::error&) {
    run_after(self, d.commits.timer, std::chrono::seconds{1}, [this] { start(); });
  };
  auto begin = [this](nothing) {
    // A fetch that a crash interrupted gets a record, so that its bytes are either completed or released.
    std::vector<object_id> interrupted;
    (void)d.records().local_scan(fetching_table, {}, [&](std::string_view key, std::string_view) {
      interrupted.emplace_back(std::string{key});
      return true;
    });
    for (const auto& id : interrupted) {
      ++lanes[check_lane].running;
      jobs[id].lane = check_lane;
      record_failure(id, fail(errc::shutting_down, "The member stopped during the fetch."));
    }
    recovered_all = after_recovery();
    adopt_local_pins({.limit = scan_slice});
    ready = true;
    start_scrubbing();
    wake();
  };
  request_by(self, d.cluster->consensus, std::chrono::minutes{10}, begin, again, wait_until_ready{});
}

/// Replicates the pins that the node had before it became a member, or made just before a crash.
void tracker_state::adopt_local_pins(list_pins page) {
  auto last = std::make_shared<std::optional<pin>>();
  auto build = [this, page, last](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto pins, local_pins_in(d.records(), page));
    *last = pins.size() == page.limit ? std::optional{pins.back()} : std::nullopt;
    std::set<object_id> adopted; // both versions of a CID may be pinned
    for (const auto& p : pins) {
      const auto id = pin_object(p.owner, p.cid);
      WEIR_TRY(const auto r, read(newest, id));
      if (!r.copy && !r.object && !jobs.contains(id) && adopted.insert(id).second)
        WEIR_CHECK(replicate_local_pin(*d.cluster, newest, p, "it was pinned before the node became a member", t));
    }
    return t;
  };
  d.commits.commit(self, build, [this, page, last](const status& s) {
    if (!s)
      spdlog::error("cannot replicate the local pins; the next start tries again: {}", to_string(s.error()));
    else if (*last)
      run_after(self, d.commits.timer, {}, [this, last] {
        adopt_local_pins({{}, (*last)->owner, (*last)->cid, scan_slice});
      });
  });
}

void tracker_state::on_event(const event& e) {
  const object_id id{e.subject};
  if (to_string(e.kind).starts_with("member.")) {
    lanes[release_lane].scan_wanted = true; // the number of copies that must exist elsewhere may have changed
    recovered_all = e.kind == event_kind::member_seen ? after_recovery() : recovered_all;
    for (auto& [waiting, time] : retries)
      time = std::min(time, e.kind == event_kind::member_seen ? d.world.wall() : time);
    for (auto next = waiters.begin(); next != waiters.end();) {
      const auto awaited = next->first;
      next = waiters.upper_bound(awaited);
      answer_waiters(awaited);
    }
    return wake();
  }
  answer_waiters(id);
  const bool own = fact_of(e, "member") == d.cluster->self;
  if (own || e.kind != event_kind::replica_failed)
    consider(id, !own);
}

result<own_records> tracker_state::read(const records::reader& state, const object_id& id) const {
  own_records r;
  WEIR_TRY(r.object, state.find<replicated_object>(id));
  WEIR_TRY(r.copy, state.find<replica>({id, d.cluster->self}));
  r.allocated = r.object && std::ranges::count(r.object->value.allocations, d.cluster->self) > 0;
  return r;
}

std::optional<lane_id> tracker_state::lane_for(const object_id& id, const own_records& r, bool now) {
  const auto* copy = r.copy ? &r.copy->value : nullptr;
  if (!holder_of(id))
    return std::nullopt;
  if (copy != nullptr && (!r.allocated || copy->state == replica_state::releasing))
    return release_lane;
  if (!r.allocated || (copy != nullptr && is_copy_of(*copy, r.object->value)))
    return std::nullopt;
  if (!now && copy != nullptr && copy->retry_at > d.world.wall() && copy->changed > recovered_all) {
    retry_at(id, copy->retry_at);
    return std::nullopt;
  }
  if (kind_of(id) == object_kind::pin)
    return r.object->value.pin.blocks == 0 ? search_lane : pin_lane;
  return kind_of(id) == object_kind::piece ? piece_lane : content_lane;
}

void tracker_state::consider(const object_id& id, bool now) {
  const auto r = read(*d.look(), id);
  if (!r)
    return spdlog::error("{}: cannot read its records: {}", id.value, to_string(r.error()));
  if (const auto running = jobs.find(id); running != jobs.end()) {
    auto& j = running->second;
    j.changed = j.changed || now;
    const bool found_elsewhere = j.lane == search_lane && r->object && r->object->value.pin.blocks > 0;
    if (j.lane < release_lane && (!r->allocated || (found_elsewhere && *j.progress == 0)))
      j.stop.request_stop();
    if (j.depth == check_depth::paced_hash && lane_for(id, *r, true))
      j.stop.request_stop();
  } else if (const auto to = lane_for(id, *r, now)) {
    enqueue(*to, id);
    wake();
  }
}

void tracker_state::enqueue(lane_id to, const object_id& id) {
  auto& l = lanes[to];
  if (!l.queued.insert(l.queue.emplace_back(id).value).second)
    l.queue.pop_back();
  if (l.queue.size() > max_queued) { // a scan finds the oldest again
    l.queued.erase(l.queue.front().value);
    l.queue.pop_front();
    l.scan_wanted = true;
  }
}

void tracker_state::retry_at(const object_id& id, unix_ms time) {
  if (retries.size() < max_retries)
    retries.insert_or_assign(id, time);
  else if (rescan_at.value == 0 || time < rescan_at)
    rescan_at = std::max(time, unix_ms{d.world.wall().value + min_rescan_delay_ms});
  arm();
}

status tracker_state::scan(lane_id which) {
  auto& l = lanes[which];
  const auto state = d.look();
  const bool of_replicas = which >= release_lane;
  std::vector<object_id> ids;
  std::size_t seen = 0;
  auto visit = [&](std::string_view key, std::string_view, revision) {
    l.cursor = key;
    if (!of_replicas)
      ids.emplace_back(l.cursor);
    else if (const auto parts = records::decode_key<records::table_of<replica>::key_type>(key);
             parts && std::get<1>(*parts) == d.cluster->self)
      ids.push_back(std::get<0>(*parts));
    return ++seen < scan_slice;
  };
  const records::scan_range range{l.prefix, std::exchange(l.scanning, false) ? l.cursor : ""};
  WEIR_CHECK(state->scan_raw(of_replicas ? table_id::replicas : table_id::replicated_objects, range, visit));
  l.scanning = seen == scan_slice;
  for (const auto& id : ids) {
    const auto r = read(*state, id);
    if (r && !jobs.contains(id) && (which == check_lane || lane_for(id, *r, false) == which))
      enqueue(which, id);
  }
  return {};
}

void tracker_state::wake() {
  if (ready && !std::exchange(woken, true))
    self->send(tracker_impl{self}, atom::wake_v);
}

void tracker_state::dispatch() {
  woken = false;
  std::uint64_t length = 0;
  for (std::size_t i = 0; i < lane_count; ++i) {
    const auto which = static_cast<lane_id>(i);
    auto& l = lanes[i];
    if (l.queue.empty() && (l.scanning || std::exchange(l.scan_wanted, false)))
      if (const auto scanned = scan(which); !scanned)
        spdlog::error("cannot read the replicated objects: {}", to_string(scanned.error()));
    while (l.running < l.max_running && !l.queue.empty()) {
      l.newest_next = !l.newest_next;
      const auto id = l.newest_next ? l.queue.back() : l.queue.front();
      l.queued.erase(id.value);
      l.newest_next ? l.queue.pop_back() : l.queue.pop_front();
      const auto r = read(*d.look(), id);
      if (!r || jobs.contains(id) || !holder_of(id))
        continue;
      if (const auto to = lane_for(id, *r, true); which != check_lane && to != which) {
        if (to)
          consider(id, true);
        continue;
      }
      ++l.running;
      jobs[id].lane = which;
      if (which == check_lane)
        check(id, *r, [this, id](const status&) { finish(id); });
      else
        which == release_lane ? release(id, *r) : fetch(id, *r);
    }
    if (l.queue.empty() && (l.scanning || l.scan_wanted))
      wake();
    length += which < release_lane ? l.queue.size() + l.running : 0;
  }
  components_of(*d.cluster).queue_length = length;
  arm();
}

void tracker_state::finish(const object_id& id) {
  const auto ended = std::move(jobs.extract(id).mapped());
  --lanes[ended.lane].running;
  if (ended.changed || ended.lane != release_lane)
    consider(id, ended.changed);
  for (const auto& next : ended.afterwards)
    next();
  wake();
}

void tracker_state::arm() {
  const bool idle = jobs.empty() && retries.empty() && waiters.empty() && rescan_at.value == 0;
  if (!idle && !std::exchange(armed, true))
    run_after(self, d.commits.timer, std::chrono::seconds{1}, [this] { tick(); });
}

void tracker_state::tick() {
  armed = false;
  for (auto& [id, j] : jobs) {
    const auto progress = j.progress->load();
    j.idle_seconds = std::exchange(j.seen_progress, progress) == progress ? j.idle_seconds + 1 : 0;
    const auto limit = (j.lane == search_lane ? search_stall_seconds : copy_stall_seconds) << std::min(j.attempts, 5U);
    if (j.lane <= pin_lane && !lanes[j.lane].queue.empty() && j.idle_seconds > limit)
      j.stop.request_stop();
  }
  const auto now = d.world.wall();
  std::vector<object_id> due;
  for (const auto& [id, time] : retries)
    if (time <= now)
      due.push_back(id);
  for (const auto& id : due) {
    retries.erase(id);
    consider(id, false);
  }
  if (rescan_at.value != 0 && rescan_at <= now) {
    rescan_at = {};
    for (std::size_t i = 0; i < check_lane; ++i)
      lanes[i].scan_wanted = true;
    wake();
  }
  tick_waiters();
  arm();
}

result<pin_info_list> list_statuses(const tracker_state& tracker, const object_id& after) {
  const auto state = tracker.d.look();
  WEIR_TRY(const auto objects, state->list<replicated_object>(1000, after));
  pin_info_list found;
  for (const auto& object : objects) {
    WEIR_TRY(found.items.emplace_back(), tracker.status_of(*state, object.value.id));
  }
  return found;
}

nothing sync_all(tracker_state& tracker, bool retry) {
  tracker.recovered_all = retry ? tracker.after_recovery() : tracker.recovered_all;
  for (std::size_t i = retry ? search_lane : check_lane; i < lane_count; ++i)
    tracker.lanes[i].scan_wanted = true;
  tracker.wake();
  return {};
}

caf::result<pin_info> sync_one(tracker_state& tracker, const object_id& id, bool retry) {
  auto promise = tracker.self->make_response_promise<pin_info>();
  tracker.sync(id, check_depth::presence, [&tracker, id, retry, promise](const status&) mutable {
    if (retry)
      tracker.consider(id, true);
    const auto info = tracker.status_of(*tracker.d.look(), id);
    info ? promise.deliver(*info) : promise.deliver(to_caf(info.error()));
  });
  return promise;
}

/// Sync and Verify succeed only if this member's copy is intact.
caf::result<peer_reply> serve_peer(tracker_state& tracker, const peer_request& request) {
  const object_id id{request.body};
  const bool recover = request.method == recover_method;
  if (recover && id.value.empty()) {
    sync_all(tracker, true);
    return peer_reply{};
  }
  auto promise = tracker.self->make_response_promise<peer_reply>();
  if (request.method == scrub_method) {
    const auto pass = std::make_shared<scrub_pass>();
    pass->depth = check_depth::hash;
    pass->done = [promise](const result<std::string>& outcome) mutable {
      outcome ? promise.deliver(peer_reply{*outcome}) : promise.deliver(to_caf(outcome.error()));
    };
    tracker.scrub(pass);
    return promise;
  }
  const auto depth = recover ? check_depth::presence : check_depth::hash;
  tracker.sync(id, depth, [&tracker, id, recover, promise](const status& s) mutable {
    if (recover)
      tracker.consider(id, true);
    s || recover ? promise.deliver(peer_reply{}) : promise.deliver(to_caf(s.error()));
  });
  return promise;
}

tracker_impl::behavior_type tracker(self_of<tracker_impl, tracker_state> self, domain d) {
  prepare(self);
  auto& state = self->state;
  state.d = std::move(d);
  follow_log(self, state.d, state.d.records().head(), followed());
  for (const auto* method : {sync_method, recover_method, verify_method, scrub_method})
    caf::anon_send(state.d.cluster->peers,
                   register_method{method, call_policy::members, caf::actor_cast<peer_handler>(self)});
  state.start();
  return {
      [self](const await_copies& request) { return self->state.await(request); },
      [self](atom::track, const tracked& o) { self->state.consider(o.id, true); },
      [self](atom::untrack, const tracked& o) { self->state.consider(o.id, true); }, // the records decide both
      [self](atom::list, const tracked& after) { return reply(list_statuses(self->state, after.id)); },
      [self](atom::status, const tracked& o) { return reply(self->state.status_of(*self->state.d.look(), o.id)); },
      [self](atom::sync_pins) { return sync_all(self->state, false); },
      [self](atom::sync_pins, const tracked& o) { return sync_one(self->state, o.id, false); },
      [self](atom::recover) { return sync_all(self->state, true); },
      [self](atom::recover, const tracked& o) { return sync_one(self->state, o.id, true); },
      log_handler(self, state.d, followed(), [self](const event& e) { self->state.on_event(e); }),
      [self](atom::wake) { self->state.dispatch(); },
      [self](const peer_request& request) { return serve_peer(self->state, request); },
  };
}

} // namespace tracking

pin_tracker_actor spawn_pin_tracker(caf::actor_system& system, domain d) {
  return system.spawn(tracking::tracker, std::move(d));
}

} // namespace weir::cluster
