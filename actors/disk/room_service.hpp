#pragma once
// The one sampler of the free space. It publishes `room_returned`, answers the requests that wait for room
// (room_requests.hpp), and passes each sample to the service that makes room.
//
// Survives a restart: nothing. The senders of open requests repeat them.
#include "actors/store/holdings/room_requests.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

class piece_shelf;

/// The disk account has refused work, or has got room back after that.
struct sample_free_space {
  static constexpr auto service = service_ids::disk_room;
  using response = nothing;
};

/// No offload or packing is making room, so no answer is held any longer.
struct end_room_holds {
  static constexpr auto service = service_ids::disk_room;
  using response = nothing;
};

/// `offloads` is whether `keep-free` is in force.
std::shared_ptr<service> make_room_service(std::shared_ptr<piece_shelf> shelf, bool offloads);

} // namespace weir
