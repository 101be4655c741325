// The requests that wait for copies before a write is acknowledged.
#include "actors/cluster/replication/tracker_state.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "messages/support/log.hpp"

namespace weir::cluster::tracking {

constexpr std::size_t max_waiters = 10'000;
constexpr std::chrono::seconds waiter_retry_delay{1};

caf::result<nothing> tracker_state::await(const await_copies& request) {
  if (waiters.size() >= max_waiters)
    return to_caf(fail(errc::overloaded, "Too many requests are waiting for copies. Try again later."));
  auto promise = self->make_response_promise<nothing>();
  waiters.emplace(request.id, copy_waiter{request.copies, promise, self->clock().now() + request.timeout});
  waiter_timeouts.add(request.id, request.timeout);
  answer_waiters(request.id);
  wake();
  return promise;
}

void tracker_state::retry_waiter(const object_id& id, copy_checks& checks) {
  checks.retry = true;
  waiter_timeouts.add(id, waiter_retry_delay);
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
      retry_waiter(id, *waiter.checks);
    else if (kind_of(id) == object_kind::piece || copy->rev > object.rev || waiter.checks->verified.contains(holder.id))
      ++count;
    else if (waiter.checks->asked.insert(holder.id).second)
      verify_copies(self, *d.cluster, object.value, {holder.id})
          .then([this, id, from = holder.id, checks = waiter.checks](const result<nothing>& verified) {
            if (!verified) {
              checks->asked.erase(from);
              return retry_waiter(id, *checks);
            }
            checks->verified.insert(from);
            answer_waiters(id);
          });
  }
  return count;
}

void tracker_state::answer_waiters(const object_id& id) {
  auto [waiter, end] = waiters.equal_range(id);
  if (waiter == end)
    return;
  const auto state = d.look();
  const auto holders = holders_of(*d.cluster, *state, id);
  const auto members = read_roster(*d.cluster, *state);
  const auto object = !holders ? holders.error() : !members ? members.error() : state->get<replicated_object>(id);
  const auto has_room = [&](const candidate& c) {
    return !c.failed && is_eligible(c, id)
           && (std::ranges::count(object->value.allocations, c.member.id) > 0 || c.free_bytes > object->value.size);
  };
  const auto with_room = static_cast<std::size_t>(object ? std::ranges::count_if(*members, has_room) : 0);
  while (waiter != end) {
    auto& w = waiter->second;
    const auto needed = object ? copies_to_await(object->value, *members, w.copies) : 0;
    const bool reached = object && count_verified(*state, *object, *holders, w) >= needed;
    const bool done = !object || reached || (with_room < needed && holders->size() < needed);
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
  if (!waiters.contains(id))
    waiter_timeouts.erase(id);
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
void tracker_state::hasten_first_copies() {
  const auto& searches = lanes[search_lane];
  if (searches.queue.empty())
    return;
  for (const auto& [id, waiter] : waiters) {
    if (!searches.queued.contains(id.value) || jobs.contains(id) || searches.running >= 2 * searches.max_running)
      continue;
    const auto r = read(*d.look(), id);
    if (!r || r->copy || lane_for(id, *r, true) != search_lane)
      continue;
    add_job(search_lane, id);
    finish_after(id, fetch(r->object->value, 0));
  }
}

void tracker_state::on_waiter_due(const object_id& id) {
  const auto now = self->clock().now();
  std::uint32_t retried_copies = 0;
  for (auto [waiter, end] = waiters.equal_range(id); waiter != end;) {
    auto& w = waiter->second;
    if (std::exchange(w.checks->retry, false))
      retried_copies = std::max(retried_copies, w.copies);
    const bool expired = w.deadline <= now;
    if (expired)
      w.promise.deliver(to_caf(
          fail(errc::timeout, "Too few members have a copy yet. The cluster keeps trying: see `weir cluster status`.",
               name_of(id), std::to_string(w.copies) + " copies")));
    else
      waiter_timeouts.add(id, w.deadline - now);
    waiter = expired ? waiters.erase(waiter) : std::next(waiter);
  }
  if (retried_copies == 0)
    return;
  auto build = [this, id, retried_copies](const records::reader& newest) {
    return replace_silent_holders(*d.cluster, newest, id, retried_copies);
  };
  commit(build, {.patient = false}).then([id](const result<nothing>& replaced) {
    if (!replaced)
      spdlog::debug("{}: cannot replace its silent holders, will retry: {}", id.value, to_string(replaced.error()));
  });
  answer_waiters(id);
}

} // namespace weir::cluster::tracking
