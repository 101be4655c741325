#pragma once
// Makes room on the disk, and looks ahead at what repairs and renewals will need.
//
// - With `keep-free`, it offloads the oldest safe pieces while less than that is free or work waits for room. It does
//   so as `weir offload` does, with a retrieval check and through the release gate. If work waits and those
//   do not suffice, `offload-early` adds the pieces that lack only their first proof.
// - While work waits, it frees the `--no-store` CARs that providers have downloaded (car_releaser.hpp).
// - It closes a bucket early if waiting work needs the room that is kept for its packing.
// - In a cluster the leader does both for a member that asks, because it runs the checks and owns the buckets.
// - It keeps the account's forecast current (upkeep_forecast.hpp).
#include "actors/disk/car_releaser.hpp"
#include "actors/disk/disk_survey.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id disk_space{"disk_space"};
}

/// Work has begun to wait for room; see `disk_account::take_shortage`.
struct report_shortage {
  static constexpr auto service = service_ids::disk_space;
  using response = nothing;
};

struct free_space_sampled {
  static constexpr auto service = service_ids::disk_space;
  using response = nothing;
  std::uint64_t free = 0; ///< with the room that running work will return
};

/// `link_rate` returns bytes a second, or 0 until a transfer has been measured.
std::shared_ptr<service> make_disk_service(std::shared_ptr<piece_shelf> shelf, disk_policy policy,
                                           std::function<std::uint64_t()> link_rate, car_sources sources);

} // namespace weir
