#pragma once
// Makes contents and pins public, and keeps the index of public blocks (public_blocks.hpp) in step with the records.
//
// in:  publish_root; events of public roots and contents
// out: public.added; public.removed for a removed content
// Roots are indexed in slices and in turn, so a large DAG does not delay a small one. Raw blocks are not read.
// Survives a restart: the records and the index. Unfinished or lost parts of the index are rebuilt at the start.
#include "actors/support/domain.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "messages/actors/ipfs.hpp"

namespace weir {

class block_store;

/// `network` may be null.
public_indexer_actor spawn_public_indexer(caf::actor_system& system, domain d, std::shared_ptr<block_store> blocks,
                                          std::shared_ptr<dag_fetcher> network);

} // namespace weir
