#include "actors/model/deals/upkeep_forecast.hpp"

#include "messages/types/units.hpp"
#include "storage/pieces/aggregate.hpp"

#include <algorithm>

namespace weir {

namespace {

/// Allows for failed deals and for a link that is not always up.
constexpr double lead_margin = 1.5;
constexpr std::uint64_t small_piece_margin = 2 << 20;

/// The epochs by which a piece lengthens the queue, on the disk and on the link.
std::pair<double, double> queue_time_of(const upkeep_demand& demand, const upkeep_capacity& capacity) {
  const auto at_once = std::max<std::uint64_t>(1, upkeep_share(capacity.room, capacity.reserve)
                                                      / std::max<std::uint64_t>(demand.room, 1));
  const auto bytes_per_epoch = static_cast<double>(capacity.rate) * epoch_seconds;
  return {demand.room == 0 ? 0 : static_cast<double>(capacity.turnover) / static_cast<double>(at_once),
          capacity.rate == 0 ? 0 : static_cast<double>(demand.transfer) / bytes_per_epoch};
}

/// Schedules the renewals backwards from their ends. `demands` is sorted by them.
double longest_lead(const std::vector<upkeep_demand>& demands, const upkeep_capacity& capacity) {
  double lead = 0, start = demands.empty() ? 0 : static_cast<double>(demands.back().end.value);
  for (auto demand = demands.rbegin(); demand != demands.rend(); ++demand) {
    const auto [on_disk, on_link] = queue_time_of(*demand, capacity);
    const auto end = static_cast<double>(demand->end.value);
    start = std::min(start, end) - std::max(on_disk, on_link) * lead_margin;
    lead = std::max(lead, end - start);
  }
  return lead;
}

problem find_late_renewals(const std::vector<upkeep_demand>& demands, const upkeep_capacity& capacity, epoch now,
                           epoch_delta lead) {
  double done = static_cast<double>(now.value), disk_time = 0, link_time = 0;
  std::size_t late = 0;
  for (const auto& demand : demands) {
    const auto [on_disk, on_link] = queue_time_of(demand, capacity);
    disk_time += on_disk;
    link_time += on_link;
    done = std::max(done, static_cast<double>((demand.end - lead).value)) + std::max(on_disk, on_link);
    late += done > static_cast<double>(demand.end.value) ? 1 : 0;
  }
  if (late == 0)
    return {};
  const auto text = "Renewals cannot finish in time for " + std::to_string(late) + " of "
                    + std::to_string(demands.size()) + " pieces. ";
  if (link_time > disk_time)
    return {errc::precondition, text + "The link to the providers carries only " + size_text(capacity.rate) + "/s."};
  return {errc::disk_full, text + "Each is fetched and stays on the disk for days, and the disk has room for only "
                               + size_text(capacity.room) + "."};
}

/// Counts the pieces that would be fetched. Then it keeps only the future renewals in `demands`, sorted by their ends.
upkeep_forecast count_and_sort(std::vector<upkeep_demand>& demands, epoch now) {
  upkeep_forecast made;
  for (const auto& demand : demands) {
    made.largest = std::max(made.largest, demand.room);
    made.pieces += demand.room != 0 ? 1 : 0;
  }
  std::erase_if(demands, [now](const upkeep_demand& demand) { return now == no_epoch || demand.end <= now; });
  std::ranges::sort(demands, {}, &upkeep_demand::end);
  return made;
}

} // namespace

std::uint64_t room_to_fetch(const piece& p) {
  if (p.encrypted)
    return p.file_size();
  if (p.segment_bytes != 0)
    return p.segment_bytes;
  const auto index_size = p.segments > 1 ? p.segments * index_entry_size : 0;
  return p.payload_size == 0 ? p.unpadded_size() : std::min(p.payload_size + index_size, p.unpadded_size());
}

std::uint64_t with_fetch_margin(std::uint64_t size) {
  return size + std::max(size / 8, std::min(size / 2, small_piece_margin));
}

std::uint64_t upkeep_share(std::uint64_t room, std::uint64_t reserve) {
  return std::clamp(reserve, room / 2, room);
}

upkeep_forecast reserve_for_upkeep(std::vector<upkeep_demand> demands, upkeep_capacity capacity, epoch now) {
  auto made = count_and_sort(demands, now);
  if (made.pieces == 0)
    return made;
  const auto one = with_fetch_margin(made.largest);
  const auto max_count = std::max<std::uint64_t>(1, capacity.room / 2 / one);
  capacity.rate = 0; // more room does not help a slow link
  capacity.turnover = static_cast<epoch_delta>(static_cast<double>(capacity.turnover) * lead_margin);
  std::uint64_t count = 2;
  for (; count < std::min<std::uint64_t>(max_count, made.pieces); count += 1 + count / 4) {
    capacity.room = capacity.reserve = count * made.largest;
    if (!find_late_renewals(demands, capacity, now, capacity.max_lead).any())
      break;
  }
  made.reserve = std::min(count, max_count) * one;
  return made;
}

upkeep_forecast forecast_upkeep(std::vector<upkeep_demand> demands, const upkeep_capacity& capacity, epoch now,
                                epoch_delta previous_lead) {
  auto made = count_and_sort(demands, now);
  made.reserve = capacity.reserve;
  const auto needed = longest_lead(demands, capacity) + static_cast<double>(capacity.turnover);
  made.lead = static_cast<epoch_delta>(std::min(needed, static_cast<double>(capacity.max_lead)));
  if (!demands.empty() && demands.front().end - previous_lead <= now)
    made.lead = std::max(made.lead, previous_lead);
  if (made.largest > capacity.room)
    made.problem = {errc::disk_full, "A piece cannot be repaired or renewed, because fetching it needs "
                                         + size_text(made.largest) + " and the disk has room for "
                                         + size_text(capacity.room) + "."};
  else
    made.problem = find_late_renewals(demands, capacity, now, made.lead);
  return made;
}

} // namespace weir
