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

disk_outlook read_outlook(const records::reader& state, piece_shelf& shelf, const disk_policy& policy, epoch now) {
  auto outlook = survey_disk(state, shelf, policy, now).value_or({}).outlook;
  if (policy.min_free != 0)
    outlook.unplaced = size_of_unplaced_pieces(state, shelf).value_or(0);
  return outlook;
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
  const auto store = d.commits.records;
  const std::weak_ptr files{shelf};
  disk_sources sources{std::move(free_bytes)};
  sources.bucket_size = policy.bucket_size;
  sources.min_free = policy.min_free;
  sources.backlog = [store, files, member = d.cluster ? std::optional{d.cluster->self} : std::nullopt] {
    const auto state = store->snapshot();
    auto backlog = read_backlog(*state).value_or({});
    if (const auto alive = files.lock(); alive && member)
      backlog.bytes += size_of_awaited_pieces(*state, *alive, *member).value_or(0);
    return backlog;
  };
  sources.outlook = [store, files, policy, clock = d.clock] {
    const auto alive = files.lock();
    return alive ? disk_readings::read_outlook(*store->snapshot(), *alive, policy, clock->now()) : disk_outlook{};
  };
  sources.first_forecast = [store, files, offloads = policy.keep_free != 0](std::uint64_t free) {
    const auto state = store->snapshot();
    const auto alive = files.lock();
    return reserve_for_upkeep(read_upkeep_demands(*state, offloads).value_or({}),
                              {.room = free + (alive ? size_of_local_data(*state, *alive).value_or(0) : 0)}, no_epoch);
  };
  sources.on_shortage = disk_readings::notifier<report_shortage>(d);
  sources.on_change = disk_readings::notifier<sample_free_space>(d);
  if (d.detach)
    sources.clock = [] { return std::chrono::steady_clock::now(); };
  shelf->ledger().disk().connect(std::move(sources));
}

} // namespace weir
