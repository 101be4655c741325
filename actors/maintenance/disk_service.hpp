#pragma once
// Makes room on the disk, and looks ahead at what repairs and renewals will need.
//
// - With `keep-free`, it offloads the oldest safe pieces while less than that is free or work waits for room. It does
//   so as `weir offload` does, with a retrieval check and through the release gate.
// - It closes a bucket early if waiting work needs the room that is kept for its packing.
// - In a cluster the leader does both for a member that asks, because it runs the checks and owns the buckets.
// - It keeps the account's forecast current (upkeep_forecast.hpp).
#include "actors/maintenance/disk_survey.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id disk_space{"disk_space"};
}

/// Gives the ledger's disk account its sources. Call it before any actor starts. Without `d.detach` nothing is cached.
void connect_disk_account(const domain& d, const std::shared_ptr<piece_shelf>& shelf, const disk_policy& policy,
                          std::function<std::uint64_t()> free_bytes);

/// `link_rate` returns bytes a second, or 0 until a transfer has been measured.
std::shared_ptr<service> make_disk_service(std::shared_ptr<piece_shelf> shelf, disk_policy policy,
                                           std::function<std::uint64_t()> link_rate);

} // namespace weir
