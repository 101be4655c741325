#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "messages/support/log.hpp"

namespace weir::cluster::tracking {

constexpr std::size_t max_queued = 4096, max_retries = 4096, scan_slice = 256;
constexpr std::chrono::milliseconds min_rescan_delay{60'000}, error_retry_delay{5000};
/// The time without progress after which a first attempt gives way to pins that wait. It doubles with each attempt.
constexpr std::chrono::seconds search_stall_timeout{2}, copy_stall_timeout{10};

tracker_state::~tracker_state() {
  for (auto& [id, running] : jobs)
    running.stop.request_stop();
}

/// Nothing is fetched or deleted until this member has caught up.
task<nothing> tracker_state::start() {
  WEIR_AWAIT_CHECK(ask_actor(self, own_timeout, d.cluster->consensus, wait_until_ready{}));
  // A fetch that a crash interrupted gets a record, so that its bytes are either completed or released.
  std::vector<object_id> interrupted;
  (void)d.records().local_scan(fetching_table, {}, [&](std::string_view key, std::string_view) {
    interrupted.emplace_back(std::string{key});
    return true;
  });
  for (const auto& id : interrupted) {
    add_job(check_lane, id);
    finish_after(id, record_failure(id, fail(errc::shutting_down, "The member stopped during the fetch.")));
  }
  recovered_all = after_recovery();
  adopt_local_pins().then([](const result<nothing>& adopted) {
    if (!adopted)
      spdlog::error("cannot replicate the local pins; the next start tries again: {}", to_string(adopted.error()));
  });
  ready = true;
  (void)scrub_regularly();
  (void)check_external_pins_regularly();
  wake();
  co_return nothing{};
}

/// Replicates the pins that the node had before it became a member, or made just before a crash.
task<nothing> tracker_state::adopt_local_pins() {
  list_pins page{.limit = scan_slice};
  pin_list pins;
  auto build = [&](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(pins, local_pins_in(d.records(), page));
    std::set<object_id> adopted; // both versions of a CID may be pinned
    for (const auto& p : pins) {
      const auto id = pin_object(p.owner, p.cid);
      WEIR_TRY(const auto r, read(newest, id));
      if (!r.copy && !r.object && !jobs.contains(id) && adopted.insert(id).second)
        WEIR_CHECK(replicate_local_pin(*d.cluster, newest, p, "it was pinned before the node became a member", t));
    }
    return t;
  };
  for (;;) {
    WEIR_AWAIT_CHECK(commit(build));
    if (pins.size() < page.limit)
      co_return nothing{};
    page = {{}, pins.back().owner, pins.back().cid, scan_slice};
    WEIR_AWAIT_CHECK(delay({}));
  }
}

void tracker_state::on_event(const event& e) {
  const object_id id{e.subject};
  if (to_string(e.kind).starts_with("member.")) {
    lanes[release_lane].scan_wanted = true; // the number of copies that must exist elsewhere may have changed
    if (e.kind == event_kind::member_seen) {
      recovered_all = after_recovery();
      retries.expire_until(due_timer::time_point::max());
    }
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
    retry_after(id, std::chrono::milliseconds{copy->retry_at.value - d.world.wall().value});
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

void tracker_state::retry_after(const object_id& id, std::chrono::milliseconds delay) {
  retries.size() < max_retries ? retries.add(id, delay) : retries.add({}, std::max(delay, min_rescan_delay));
}

void tracker_state::on_retry(const object_id& id) {
  if (!id.value.empty())
    return consider(id, false);
  for (std::size_t i = 0; i < check_lane; ++i)
    lanes[i].scan_wanted = true;
  wake();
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
      add_job(which, id);
      finish_after(id, which == check_lane     ? check(id, *r)
                       : which == release_lane ? release(id, *r)
                                               : fetch(r->object->value, r->copy ? r->copy->value.attempts : 0));
    }
    if (l.queue.empty() && (l.scanning || l.scan_wanted))
      wake();
    length += which < release_lane ? l.queue.size() + l.running : 0;
  }
  components_of(*d.cluster).queue_length = length;
  d.health().set_queued(length);
  hasten_first_copies();
  for (const auto& [id, j] : jobs)
    if (j.stalled && !lanes[j.lane].queue.empty())
      check_progress(id);
}

job& tracker_state::add_job(lane_id which, const object_id& id) {
  ++lanes[which].running;
  return jobs[id] = {.lane = which};
}

void tracker_state::finish_after(const object_id& id, task<nothing> work) {
  std::move(work).then([this, id](const result<nothing>& outcome) {
    if (jobs.at(id).lane != check_lane && !d.stopping->load())
      d.health().report(id.value + ": will try again", to_status(outcome));
    if (outcome || jobs.at(id).lane == check_lane)
      return finish(id, outcome);
    if (d.stopping->load())
      return;
    run_after(self, d.commits.timer, error_retry_delay, [this, id, outcome] {
      jobs.at(id).changed = true;
      finish(id, outcome);
    });
  });
}

void tracker_state::finish(const object_id& id, const result<nothing>& outcome) {
  const auto ended = std::move(jobs.extract(id).mapped());
  --lanes[ended.lane].running;
  stall_timeouts.erase(id);
  if (ended.changed || ended.lane != release_lane)
    consider(id, ended.changed);
  for (const auto& listener : ended.listeners)
    listener(outcome);
  wake();
}

void tracker_state::watch_progress(const object_id& id, job& j) {
  j.seen_progress = *j.progress;
  j.stalled = false;
  const auto timeout = j.lane == search_lane ? search_stall_timeout : copy_stall_timeout;
  stall_timeouts.add(id, timeout * (1U << std::min(j.attempts, 5U)));
}

/// A stalled fetch has no timer. It is checked again when another one begins to wait.
void tracker_state::check_progress(const object_id& id) {
  auto& j = jobs.at(id);
  if (*j.progress != j.seen_progress)
    return watch_progress(id, j);
  j.stalled = lanes[j.lane].queue.empty();
  if (!j.stalled)
    j.stop.request_stop();
}

} // namespace weir::cluster::tracking
