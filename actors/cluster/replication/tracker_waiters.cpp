// The requests that wait for copies before a write is acknowledged.
#include "actors/cluster/replication/release_check.hpp"
#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/support/request.hpp"

namespace weir::cluster::tracking {

constexpr std::size_t max_waiters = 10'000;

caf::result<nothing> tracker_state::await(const await_copies& request) {
  if (waiters.size() >= max_waiters)
    return to_caf(fail(errc::overloaded, "Too many requests are waiting for copies. Try again later."));
  auto promise = self->make_response_promise<nothing>();
  waiters.emplace(request.id, copy_waiter{request.copies, promise, (request.timeout.count() + 999) / 1000});
  answer_waiters(request.id);
  arm();
  return promise;
}

/// A member of an earlier release can only confirm that its blocks are present. That is enough here, because nothing
/// is deleted, and because writes must go on during an upgrade.
void tracker_state::verify_for(const replicated_object& object, const member_id& holder,
                               const std::shared_ptr<copy_checks>& checks) {
  auto record = [this, id = object.id, holder, checks](const status& outcome) {
    if (!outcome) {
      checks->asked.erase(holder);
      checks->retry = true;
      return;
    }
    checks->verified.insert(holder);
    answer_waiters(id);
  };
  verify_copies(self, *d.cluster, object, {holder}, [this, id = object.id, holder, record](const status& outcome) {
    if (outcome || outcome.error().code != errc::unsupported)
      return record(outcome);
    request_by(
        self, d.cluster->peers, std::chrono::minutes{2}, [record](const peer_reply&) { record({}); },
        [record](const caf::error& e) { record(from_caf(e)); },
        peer_call{holder, sync_method, id.value, std::chrono::minutes{1}});
  });
}

/// A write changes the object's record, so a copy that was recorded later has just been verified by its fetch. Any
/// other copy may consist of blocks that were here before, and is read again. A piece file is never reused that way.
std::size_t tracker_state::count_verified(const records::reader& state, const stored<replicated_object>& object,
                                          const std::vector<member>& holders, const copy_waiter& waiter) {
  const auto& id = object.value.id;
  std::size_t count = 0;
  for (const auto& holder : holders) {
    const auto copy = state.get<replica>({id, holder.id});
    if (!copy || !is_responsive(*d.cluster, holder.id))
      waiter.checks->retry = true;
    else if (kind_of(id) == object_kind::piece || copy->rev > object.rev || waiter.checks->verified.contains(holder.id))
      ++count;
    else if (waiter.checks->asked.insert(holder.id).second)
      verify_for(object.value, holder.id, waiter.checks);
  }
  return count;
}

void tracker_state::answer_waiters(const object_id& id) {
  auto [waiter, end] = waiters.equal_range(id);
  if (waiter == end)
    return;
  const auto state = d.look();
  const auto object = state->get<replicated_object>(id);
  const auto holders = holders_of(*d.cluster, *state, id).value_or({});
  const auto members = read_roster(*d.cluster, *state).value_or({});
  const auto with_room = static_cast<std::size_t>(std::ranges::count_if(members, [&](const candidate& c) {
    return object && !c.failed && is_eligible(c, id)
           && (std::ranges::count(object->value.allocations, c.member.id) > 0 || c.free_bytes > object->value.size);
  }));
  while (waiter != end) {
    auto& w = waiter->second;
    const auto needed = object ? copies_to_await(object->value, members, w.copies) : 0;
    const bool reached = object && count_verified(*state, *object, holders, w) >= needed;
    const bool done = !object || reached || (with_room < needed && holders.size() < needed);
    if (!object)
      w.promise.deliver(to_caf(object.error()));
    else if (reached)
      w.promise.deliver(nothing{});
    else if (done)
      w.promise.deliver(to_caf(fail(errc::disk_full,
                                    "Too few members have room for a copy. It is kept, and copied when there is space.",
                                    name_of(id), std::to_string(needed) + " copies")));
    waiter = done ? waiters.erase(waiter) : std::next(waiter);
  }
}

/// A silent holder is normally replaced only after --failure-grace, which is too long for a write to wait.
result<transaction_builder> replace_silent_holders(const cluster_context& cluster, const records::reader& state,
                                                   const object_id& id, std::uint32_t copies) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.find<replicated_object>(id));
  WEIR_TRY(auto members, read_roster(cluster, state));
  WEIR_TRY(const auto replicas, replicas_of(state, id));
  if (!before)
    return t;
  auto after = before->value;
  const auto responsive =
      std::ranges::count_if(after.allocations, [&](const member_id& m) { return is_responsive(cluster, m); });
  if (static_cast<std::size_t>(responsive) >= copies_to_await(after, members, copies))
    return t;
  for (auto& c : members)
    c.failed = c.failed || !c.responsive;
  if (reallocate(after, before->rev, members, replicas, true)) {
    after.reason = "a write needed copies on members that respond";
    write_object(before, after, t);
  }
  return t;
}

/// The first copy of a pin that a write waits for does not queue behind searches of the network.
void hasten_first_copy(tracker_state& tracker, const object_id& id) {
  auto& searches = tracker.lanes[search_lane];
  if (!searches.queued.contains(id.value) || tracker.jobs.contains(id) || searches.running >= 2 * searches.max_running)
    return;
  const auto r = tracker.read(*tracker.d.look(), id);
  if (!r || r->copy || tracker.lane_for(id, *r, true) != search_lane)
    return;
  ++searches.running;
  tracker.jobs[id].lane = search_lane;
  tracker.fetch(id, *r);
}

void tracker_state::tick_waiters() {
  std::map<object_id, std::uint32_t> retried;
  for (auto waiter = waiters.begin(); waiter != waiters.end();) {
    auto& w = waiter->second;
    const bool expired = --w.seconds_left < 0;
    if (expired)
      w.promise.deliver(to_caf(
          fail(errc::timeout, "Too few members have a copy yet. The cluster keeps trying: see `weir cluster status`.",
               name_of(waiter->first), std::to_string(w.copies) + " copies")));
    hasten_first_copy(*this, waiter->first);
    if (std::exchange(w.checks->retry, false))
      retried[waiter->first] = w.copies;
    waiter = expired ? waiters.erase(waiter) : std::next(waiter);
  }
  for (const auto& [id, copies] : retried) {
    auto build = [this, id = id, copies = copies](const records::reader& newest) {
      return replace_silent_holders(*d.cluster, newest, id, copies);
    };
    d.commits.commit(self, build, [](const status&) {}, {.patient = false}); // the next tick tries again
    answer_waiters(id);
  }
}

} // namespace weir::cluster::tracking
