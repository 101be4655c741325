#pragma once
#include "actors/model/pieces/options.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "messages/actors/fetch.hpp"

namespace weir::queue {

/// What the actor tree gives a job that stores files in stretches. Only a single node with `keep-free` has it.
struct stretch_parts {
  std::shared_ptr<block_ledger> ledger;
  fetcher_actor fetcher;
  piece_options pieces;
  std::uint64_t bucket_size = 0;
  std::shared_ptr<piece_shelf> shelf;
};

} // namespace weir::queue
