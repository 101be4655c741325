#pragma once
// The service that fetches DAGs from the IPFS network, and keeps each as a pin or a content. It also removes the
// content of a replaced pin object once its successor has been fetched or deleted; the key of that work is the owner.
//
// in:  fetch.queued and fetch.removed (fetches.hpp); pinning.removed
// out: fetch.started, fetch.progress (at most once a second for each), fetch.done, fetch.failed; pins, contents and
//      public roots
// A fetch holds no thread while it waits for the network. fetch_scheduler.hpp decides which ones run.
// Survives a restart: the fetches, and their blocks up to the last checkpoint. Every step can be repeated.
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id pin_queue{"pin_queue", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::ipfs {

struct pin_queue_parts {
  fetch_worker worker;
  keeper_actor keeper;

  // The cluster's part of a fetch. On a node that is alone these do nothing.
  fetch_worker (*with_member_blocks)(fetch_worker, const domain&, const dag_fetch&) = nullptr;
  status (*replicate)(const domain&, const records::reader&, const content&, transaction_builder&) = nullptr;
  void (*await_copies)(caf::scheduled_actor*, const domain&, const content_id&, const commit_done&) = nullptr;
};

std::shared_ptr<service> make_pin_queue(pin_queue_parts parts);

} // namespace weir::ipfs
