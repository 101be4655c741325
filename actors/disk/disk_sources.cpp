#include "actors/disk/disk_sources.hpp"

#include "actors/disk/disk_service.hpp"
#include "actors/disk/room_service.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/needs.hpp"

namespace weir {

namespace disk_readings {

/// The local pieces that want copies and have no sound one.
result<std::uint64_t> size_of_unplaced_pieces(const records::reader& state, piece_shelf& shelf) {
  std::uint64_t size = 0;
  for (const auto& id : shelf.files()) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p || !p->value.local || p->value.copies == 0 || p->value.state == piece_state::retired)
      continue;
    WEIR_TRY(const auto deals, deals_of_piece(state, id));
    size += tally(deals).sound == 0 ? allocated_bytes(shelf.path_for(p->value)) : 0;
  }
  return size;
}

result<disk_outlook> read_outlook(const records::reader& state, piece_shelf& shelf, const disk_policy& policy,
                                  epoch now) {
  WEIR_TRY(auto found, survey_disk(state, shelf, policy, now));
  if (policy.min_free != 0) {
    WEIR_TRY(found.outlook.unplaced, size_of_unplaced_pieces(state, shelf));
  }
  return found.outlook;
}

result<packing_backlog> read_own_backlog(const records::reader& state, piece_shelf* shelf,
                                         const std::optional<std::string>& member) {
  WEIR_TRY(auto backlog, read_backlog(state));
  if (shelf != nullptr && member) {
    WEIR_TRY(const auto awaited, size_of_awaited_pieces(state, *shelf, *member));
    backlog.bytes += awaited;
  }
  return backlog;
}

result<upkeep_forecast> read_first_forecast(const records::reader& state, piece_shelf* shelf, bool offloads,
                                            std::uint64_t free) {
  WEIR_TRY(const auto demands, read_upkeep_demands(state, offloads));
  WEIR_TRY(const auto local, shelf != nullptr ? size_of_local_data(state, *shelf) : result<std::uint64_t>{0});
  return reserve_for_upkeep(demands, {.room = free + local}, no_epoch);
}

/// The account takes no errors. So this logs a failed read, and returns `assumed` for it.
template <class T>
T log_or_assume(actor_health& health, result<T> read, T assumed) {
  if (read)
    return *std::move(read);
  health.log_error("cannot read the records for the disk account", read.error());
  return assumed;
}

template <class Request>
std::function<void()> notifier(const domain& d) {
  return [services = std::weak_ptr{d.directory}] {
    if (const auto directory = services.lock())
      directory->notify(Request{});
  };
}

} // namespace disk_readings

result<std::uint64_t> size_of_local_data(const records::reader& state, piece_shelf& shelf) {
  WEIR_TRY(const auto backlog, read_backlog(state));
  auto size = backlog.bytes;
  for (const auto& id : shelf.files())
    size += allocated_bytes(shelf.path_of(id));
  return size;
}

/// The account belongs to the shelf's ledger, so the functions must keep neither the shelf nor any actor alive.
void connect_disk_account(const domain& d, const std::shared_ptr<piece_shelf>& shelf, const disk_policy& policy,
                          std::function<std::uint64_t()> free_bytes) {
  using namespace disk_readings;
  const auto store = d.commits.records;
  const std::weak_ptr files{shelf};
  disk_sources sources{std::move(free_bytes)};
  sources.bucket_size = policy.bucket_size;
  sources.min_free = policy.min_free;
  const auto health = d.commits.health;
  // A failed read keeps the last backlog, and promises no room that returns.
  sources.backlog = [store, files, health, member = d.cluster ? std::optional{d.cluster->self} : std::nullopt,
                     last = packing_backlog{}]() mutable {
    last = log_or_assume(*health, read_own_backlog(*store->snapshot(), files.lock().get(), member), last);
    return last;
  };
  sources.outlook = [store, files, health, policy, clock = d.clock] {
    const auto alive = files.lock();
    return alive ? log_or_assume(*health, read_outlook(*store->snapshot(), *alive, policy, clock->now()), {})
                 : disk_outlook{};
  };
  sources.first_forecast = [store, files, health, offloads = policy.keep_free != 0](std::uint64_t free) {
    return log_or_assume(*health, read_first_forecast(*store->snapshot(), files.lock().get(), offloads, free),
                         reserve_for_upkeep({}, {.room = free}, no_epoch));
  };
  sources.on_shortage = notifier<report_shortage>(d);
  sources.on_change = notifier<sample_free_space>(d);
  if (d.detach)
    sources.clock = [] { return std::chrono::steady_clock::now(); };
  shelf->ledger().disk().connect(std::move(sources));
}

} // namespace weir
