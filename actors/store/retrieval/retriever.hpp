#pragma once
// Gives contents out by path and range, every block verified.
//
// in:  open_read, read_dag, list_folder, read_attributes, close_read (API); run_read_step (gateway)
// out: ranges from providers for blocks that are not here (fetcher);
//      retrieval.done, retrieval.failed; good copies of damaged blocks (local_store)
// A local block that turns out damaged is fetched and put back.
// Survives a restart: nothing; reads are opened again.
#include "actors/model/contents/options.hpp"
#include "actors/store/retrieval/read_source.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/fetch.hpp"

namespace weir {

struct retriever_parts {
  std::shared_ptr<block_store> blocks;
  std::filesystem::path pieces;
  fetcher_actor fetcher; ///< null in a node without a network
};

retriever_actor spawn_retriever(caf::actor_system& system, domain d, retriever_parts parts,
                                content_options options = {});

} // namespace weir
