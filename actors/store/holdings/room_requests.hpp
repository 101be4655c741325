#pragma once
// The requests of the service that samples the free space and keeps the work that waits for room
// (actors/disk/room_service.hpp). None of them reserves anything.
#include "actors/support/service/directory.hpp"

#include <atomic>

namespace weir {

namespace service_ids {
inline constexpr service_id disk_room{"disk_room"};
}

/// Half of the shortest read timeout of the usual S3 clients.
inline constexpr std::chrono::seconds max_upload_hold{15};

/// Asks the disk account whether an upload of this size fits. While an offload or a packing is making its room, the
/// answer is held for up to `max_hold`.
struct check_upload_room {
  static constexpr auto service = service_ids::disk_room;
  using response = nothing;
  std::uint64_t size = 0;
  std::chrono::milliseconds max_hold = max_upload_hold;
};

/// Ends when an upload of this size fits or never will, when `cancelled` is set, or after ten minutes. The response
/// tells whether it had to wait.
struct await_upload_room {
  static constexpr auto service = service_ids::disk_room;
  using response = bool;
  static constexpr std::chrono::milliseconds timeout{
      0}; // after a pause, another one would expire together with its own
  std::uint64_t size = 0;
  std::shared_ptr<const std::atomic<bool>> cancelled{};
};

/// The pause before the next try if there was room by the time of the request to wait for it. The file has then grown,
/// or competes with another upload.
inline constexpr std::chrono::milliseconds contended_room_delay{250};

/// For a file in stretches. If the step must wait, the response is true, and comes with the next sample of the free
/// space or change of a job.
struct await_stretch_room {
  static constexpr auto service = service_ids::disk_room;
  using response = bool;
  enum class step : std::uint8_t {
    turn, ///< to begin a stretch, after the uploads that waited at the time `since`
    block,
    packing,
  };
  step what = step::block;
  std::uint64_t size = 0;
  std::chrono::steady_clock::time_point since{};
};

struct made_room {
  bool offloads = false;   ///< `keep-free` is in force
  bool is_pending = false; ///< the hold has timed out while more room was being made
  std::uint64_t bytes = 0; ///< that another program can write without taking the room of packing and upkeep
};

/// With `keep-free`, offloads safe data until another program can write `size` bytes, or none is left. The answer is
/// held like that for an upload.
struct make_room_for_download {
  static constexpr auto service = service_ids::disk_room;
  using response = made_room;
  std::uint64_t size = 0;
};

} // namespace weir
