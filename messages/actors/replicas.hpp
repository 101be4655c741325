#pragma once
// How the pin tracker reaches the bytes of one kind of object, and how to wait for copies.
#include "messages/actors/caf.hpp"
#include "messages/types/replicas.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <stop_token>

namespace weir::cluster {

/// If only some contents of a batch cause a request to fail, the holder lists them here before it answers.
using failed_contents = std::shared_ptr<std::vector<content_id>>;

/// Brings a copy to this member, and answers when it is verified and durable. It may be here already.
/// After an error the tracker asks again with back-off. errc::disk_full makes the master choose another member.
struct fetch_replica {
  replicated_object object;
  std::vector<member> sources; ///< the other members with a verified copy, responsive ones first
  std::stop_token stop;        ///< requested when the copy is no longer wanted here, or the fetch has stalled
  /// The holder raises it while bytes arrive. The fetch of a pin that leaves it unchanged gives way to those that wait.
  std::shared_ptr<std::atomic<std::uint64_t>> progress;
  failed_contents failed = std::make_shared<std::vector<content_id>>();
};
struct replica_size {
  std::uint64_t bytes = 0, blocks = 0; ///< only used for pins
};

/// Deletes this member's copy, or what a failed fetch has left. It succeeds if there is nothing. The object's record
/// may be gone. errc::precondition means that the copy is in use: it counts again, and the tracker asks again later.
struct release_replica {
  object_id id;
};

/// Is called on the reading thread with the size of each part that was hashed. It may wait, and its error ends the
/// work.
using read_observer = std::function<status(std::uint64_t bytes)>;

/// Checks that every block or file of the copy is present. errc::not_found and errc::corrupt mean that it is lost, and
/// other errors decide nothing. The tracker checks every copy at each start and on `recover`.
struct check_replica {
  replicated_object object;
  read_observer on_read{}; ///< if set, every byte is also read from the disk and hashed
  failed_contents failed = std::make_shared<std::vector<content_id>>();
};

/// Answers when `copies` responsive members have a verified copy, or as many as can have one if that is fewer.
/// Errors: timeout, not_found (it is not replicated), disk_full (too few members have room), overloaded.
struct await_copies {
  object_id id;
  std::uint32_t copies = 2;
  std::chrono::milliseconds timeout{60'000};
};

} // namespace weir::cluster

CAF_BEGIN_TYPE_ID_BLOCK(weir_replicas, WEIR_TYPE_IDS(30))
WEIR_OWN_MESSAGE(weir_replicas, (weir::cluster::fetch_replica))
WEIR_OWN_MESSAGE(weir_replicas, (weir::cluster::replica_size))
WEIR_OWN_MESSAGE(weir_replicas, (weir::cluster::release_replica))
WEIR_OWN_MESSAGE(weir_replicas, (weir::cluster::check_replica))
WEIR_OWN_MESSAGE(weir_replicas, (weir::cluster::await_copies))
CAF_END_TYPE_ID_BLOCK(weir_replicas)

namespace weir::cluster {

/// The tracker has one request per object in flight, and at most eight fetches of contents and two of pieces.
using replica_holder_actor =
    caf::typed_actor<caf::replies_to<fetch_replica>::with<replica_size>,
                     caf::replies_to<release_replica>::with<nothing>, caf::replies_to<check_replica>::with<nothing>>;

using copy_waiter_actor = caf::typed_actor<caf::replies_to<await_copies>::with<nothing>>;

} // namespace weir::cluster
