#include "actors/datasets/replication/queue/car_staging.hpp"

#include "actors/datasets/replication/queue/piece_stager.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/replicas/replicas.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

using member_ids = std::vector<cluster::member_id>;

/// On each member. More would fill its disk with CARs for which no provider has room yet.
constexpr std::size_t max_staged_at_once = 2;
/// On all members together: files that are there already, and are only verified.
constexpr std::size_t max_verified_at_once = 256;
constexpr epoch_delta avoidance_time = 7 * epochs_per_day;

/// Keeps the members that match, unless none does. Returns whether any does.
template <class Predicate>
bool prefer_members(member_ids& members, const Predicate& matches) {
  if (std::ranges::none_of(members, matches))
    return false;
  std::erase_if(members, std::not_fn(matches));
  return true;
}

} // namespace

result<member_ids> car_staging::usable_members() const {
  const auto state = owner_.newest();
  const auto* context = owner_.env().cluster.get();
  member_ids ids, avoided;
  WEIR_TRY(const bool has_others, has_other_servers(context, *state));
  WEIR_TRY(const auto servers, members_with_own_url(*state));
  if (has_others)
    for (const auto& m : servers) {
      const auto until = avoided_until_.find(m.piece_url);
      const bool is_avoided = until != avoided_until_.end() && until->second > owner_.current_epoch();
      if (!m.draining && cluster::is_responsive(*context, m.id))
        (is_avoided ? avoided : ids).push_back(m.id);
    }
  return ids.empty() ? avoided : ids;
}

result<member_ids> car_staging::servers_for(const cid& piece_id, bool prefers_room) const {
  WEIR_TRY(auto members, usable_members());
  if (const auto known = cars_.find(piece_id); known != cars_.end()) {
    const auto& car = known->second;
    if ((car.is_ready || car.attempt != 0) && std::ranges::count(members, car.server) > 0)
      return member_ids{car.server};
    std::erase_if(members, [&car](const cluster::member_id& id) { return car.failed_servers.contains(id); });
  }
  if (members.empty())
    return members;
  const auto state = owner_.newest();
  WEIR_TRY(const auto holders, cluster::holders_of(*owner_.env().cluster, *state, cluster::piece_object(piece_id)));
  const auto holds = [&holders](const cluster::member_id& id) {
    return std::ranges::count(holders, id, &cluster::member::id) > 0;
  };
  // A new CAR is only on the member that has generated it. The others that are allocated are about to copy it anyway.
  const auto object = state->get<cluster::replicated_object>(cluster::piece_object(piece_id));
  const auto gets_copy = [&](const cluster::member_id& id) {
    return holds(id)
           || (object && !holders.empty() && std::ranges::count(object->value.allocations, id) > 0
               && (!prefers_room || has_room(id)));
  };
  if (prefer_members(members, gets_copy))
    return members;
  std::set<cluster::member_id> readers;
  WEIR_TRY(const auto sources, sources_of_piece(*state, piece_id));
  for (const auto& source : sources) {
    WEIR_TRY(const auto with_source, cluster::members_with_source(*owner_.env().cluster, *state, source.dataset));
    for (const auto& m : with_source)
      readers.insert(m.id);
  }
  prefer_members(members, [&readers](const cluster::member_id& id) { return readers.contains(id); });
  if (prefers_room)
    prefer_members(members, [this](const cluster::member_id& id) { return has_room(id); });
  return members;
}

bool car_staging::has_room(const cluster::member_id& member) const {
  const auto running = running_.find(member);
  return !full_disks_.contains(member) && (running == running_.end() || running->second < max_staged_at_once);
}

bool car_staging::has_room() const {
  const auto members = usable_members();
  if (!members) // the admission reads them again, and fails
    return true;
  return members->empty()
             ? has_room({})
             : std::ranges::any_of(*members, [this](const cluster::member_id& id) { return has_room(id); });
}

bool car_staging::is_running(const cid& piece_id) const {
  const auto known = cars_.find(piece_id);
  return known != cars_.end() && known->second.attempt != 0;
}

void car_staging::forget(const budgets::promise_key& key) {
  const auto known = cars_.find(key.piece);
  if (known != cars_.end() && known->second.attempt == 0 && known->second.key.own == key.own)
    cars_.erase(known);
}

void car_staging::avoid_url(const std::string& url) {
  const auto now = owner_.current_epoch();
  std::erase_if(avoided_until_, [now](const auto& entry) { return entry.second <= now; });
  avoided_until_[url] = now + avoidance_time;
}

result<bool> car_staging::stage(const stage_car& request) {
  const auto id = request.car.key.piece;
  const auto& server = request.server;
  if (is_running(id))
    return false;
  if (const auto known = cars_.find(id);
      known != cars_.end() && known->second.is_ready && known->second.server == server)
    return true;
  bool takes_room = true;
  if (!server.empty()) {
    WEIR_TRY(const auto holders,
             cluster::holders_of(*owner_.env().cluster, *owner_.newest(), cluster::piece_object(id)));
    takes_room = std::ranges::count(holders, server, &cluster::member::id) == 0;
  }
  if (takes_room && full_disks_.contains(server))
    return full_disks_.at(server);
  if (takes_room ? !has_room(server) : verifying_ == max_verified_at_once)
    return fail(errc::overloaded, "The CAR waits while others are being generated or copied.");
  auto& car = cars_[id];
  car.key = request.car.key;
  car.server = server;
  car.attempt = ++attempts_;
  car.is_ready = false;
  car.takes_room = takes_room;
  ++(takes_room ? running_[server] : verifying_);
  stage_on_member(owner_, server, {id, request.urgency, !server.empty()})
      .then(
          [this, id, attempt = attempts_](const result<nothing>& done) { end_attempt(id, attempt, to_status(done)); });
  return false;
}

void car_staging::abandon(const cluster::member_id& member) {
  std::vector<std::pair<cid, std::uint64_t>> running;
  for (const auto& [id, car] : cars_)
    if (car.attempt != 0 && car.server == member)
      running.emplace_back(id, car.attempt);
  for (const auto& [id, attempt] : running)
    end_attempt(id, attempt, fail(errc::unreachable, "The member that was to serve the CAR does not respond.", member));
}

/// The deal maker is told of a failure only when no member is left to try.
void car_staging::end_attempt(cid piece_id, std::uint64_t attempt, const status& outcome) {
  const auto known = cars_.find(piece_id);
  if (known == cars_.end() || known->second.attempt != attempt)
    return;
  auto& car = known->second;
  const auto key = car.key;
  car.attempt = 0;
  --(car.takes_room ? running_[car.server] : verifying_);
  car.is_ready = outcome.ok() && !car.server.empty(); // the deal maker sees this node's file itself
  bool is_final = outcome.ok();
  if (!outcome && is_disk_wait(outcome.error())) {
    full_disks_.insert_or_assign(car.server, outcome.error());
  } else if (!outcome && outcome.error().code != errc::timeout) {
    if (car.first_failure.code == errc::none)
      car.first_failure = outcome.error();
    car.failed_servers.insert(car.server);
    is_final = car.server.empty();
    if (!is_final && car.failed_servers.contains(owner_.env().cluster->self)) {
      const auto others = servers_for(piece_id, false); // the next admission reports a failed read
      is_final = others && others->empty();
    }
  }
  const auto& directory = *owner_.env().directory;
  const bool has_failed = is_final && !outcome;
  if (is_final)
    directory.notify(car_staged{key, has_failed ? status{car.first_failure} : status{}});
  else
    directory.notify(plan_car{key});
  if (is_final && !car.is_ready)
    cars_.erase(known);
  on_end_(key, has_failed);
}

} // namespace weir::datasets
