#include "actors/datasets/source_watcher.hpp"

#include "actors/datasets/first_of.hpp"
#include "actors/datasets/preparation_leases.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/replicas/components.hpp"

#include <caf/send.hpp>

namespace weir::datasets {

namespace {

constexpr std::uint64_t heartbeats_per_source_check = 5;
/// A check that hangs on a dead mount keeps its thread.
constexpr std::size_t max_open_source_checks = 16;
constexpr std::chrono::minutes source_check_timeout{2};
/// How long a member that has found no room leaves the steps to one with more.
constexpr std::int64_t full_disk_pause_ms = 30'000;

/// A CAR that is still leased may have to be generated again.
bool lacks_only_index(const records::reader& state, const dataset& set) {
  return set.scanned && set.generated == set.generations
         && std::ranges::all_of(leases_of(state, set.id), [](const preparation_lease& l) { return l.step == 0; });
}

} // namespace

source_watcher::source_watcher(service& owner, const std::shared_ptr<const dataset_backends>& backends)
    : owner_{owner}, monitor_{std::make_shared<source_monitor>(owner.env(), backends)}, server_{spawn_source_server(
                                                                                            owner.self()->system(),
                                                                                            owner.env(), backends)} {}

source_watcher::~source_watcher() {
  caf::anon_send_exit(server_, caf::exit_reason::user_shutdown);
}

task<nothing> source_watcher::run() {
  const std::chrono::milliseconds interval{heartbeats_per_source_check
                                           * owner_.env().cluster->settings.metric_interval_ms};
  for (;;) {
    std::vector<dataset> sets;
    const auto outcome = owner_.newest()->each<dataset>([&sets](stored<dataset> set) {
      if (set.value.state != dataset_state::removed)
        sets.push_back(std::move(set.value));
    });
    owner_.report_outcome("listing the sources", outcome);
    if (outcome)
      monitor_->keep_only(sets);
    for (const auto& listed : sets)
      if (const auto set = owner_.newest()->get<dataset>(listed.id))
        WEIR_AWAIT_CHECK(refresh(set->value));
    WEIR_AWAIT_CHECK(owner_.delay(interval));
  }
}

task<nothing> source_watcher::refresh(dataset set) {
  if (checking_.size() >= max_open_source_checks || !checking_.insert(set.id).second)
    co_return nothing{};
  WEIR_AWAIT_CHECK(first_of(check(set), owner_.delay(source_check_timeout)));
  if (checking_.contains(set.id))
    monitor_->set_missing(set);
  if (set.state == dataset_state::active)
    owner_.mark(set.id);
  co_return nothing{};
}

/// If the pool refuses the work, the next round repeats it.
task<nothing> source_watcher::check(dataset set) {
  const auto work = [monitor = monitor_, set]() -> result<bool> { return monitor->check(set); };
  WEIR_AWAIT_RESULT(const auto checked, owner_.run_blocking(pool_lane::transfer, work));
  checking_.erase(set.id);
  if (!checked)
    monitor_->set_missing(set);
  co_return nothing{};
}

bool source_watcher::has_roomier_member(const dataset& set) const {
  const auto& cluster = *owner_.env().cluster;
  const auto reports = components_of(cluster).reports();
  const auto room_of = [&](const cluster::member_id& id) -> std::uint64_t {
    const auto can = cluster::abilities_of(cluster, id);
    return can && can->can_write && reports->contains(id) ? reports->at(id).number(cluster::metrics::free_space) : 0;
  };
  return std::ranges::any_of(*reports, [&, own = room_of(cluster.self)](const auto& other) {
    return cluster::source_access_of(cluster, other.first, set.id) == cluster::source_access::readable
           && room_of(other.first) > own;
  });
}

bool source_watcher::may_prepare(const dataset& set) {
  const auto access = monitor_->access(set);
  if (access == cluster::source_access::unknown)
    owner_.run_detached("checking a source", refresh(set));
  if (access != cluster::source_access::readable && !lacks_only_index(*owner_.newest(), set))
    return false;
  const auto own = cluster::abilities_of(*owner_.env().cluster, owner_.env().cluster->self);
  const bool lacks_room = (own && !own->can_write) || owner_.now() < full_until_;
  return !lacks_room || !has_roomier_member(set);
}

bool source_watcher::leaves_to_others(const dataset& set, const error& why) {
  if (why.code == errc::disk_full || why.code == errc::overloaded)
    full_until_ = unix_ms{owner_.now().value + full_disk_pause_ms};
  return !may_prepare(set);
}

} // namespace weir::datasets
