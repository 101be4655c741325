#pragma once
// Fetches DAGs from the IPFS network, and keeps each as a pin or a content.
//
// in:  fetch.queued and fetch.removed (fetches.hpp); fetch_block
// out: fetch.started, fetch.progress (at most once a second for each), fetch.done, fetch.failed; pins, contents and
//      public roots
// Each running fetch has a thread (fetch_worker.hpp). fetch_scheduler.hpp decides which ones run.
// Survives a restart: the fetches, and their blocks up to the last checkpoint. Every step can be repeated.
#include "actors/support/domain.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "messages/actors/ipfs.hpp"

namespace weir {

class block_ledger;

struct pin_queue_parts {
  std::shared_ptr<block_ledger> ledger;
  std::shared_ptr<dag_fetcher> network;
  keeper_actor keeper;
  public_indexer_actor indexer;
};

pin_queue_actor spawn_pin_queue(caf::actor_system& system, domain d, pin_queue_parts parts);
/// Only answers fetch_block. Every member of a cluster runs one, because the queue runs only on the leader.
pin_queue_actor spawn_block_fetcher(caf::actor_system& system, domain d, pin_queue_parts parts);

} // namespace weir
