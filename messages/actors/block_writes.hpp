#pragma once
// Runs a caller's code against the block ledger, on a thread that may block. It is the counterpart of block_reads.hpp.
#include "messages/actors/caf.hpp"

#include <functional>
#include <memory>

namespace weir {

class block_ledger;

/// A step delays all other steps, and should stop after a few MiB. The sender decides who may write what.
struct run_write_step {
  std::function<status(const std::shared_ptr<block_ledger>&)> step;
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_block_writes, WEIR_TYPE_IDS(44))
WEIR_OWN_MESSAGE(weir_block_writes, (weir::run_write_step))
CAF_END_TYPE_ID_BLOCK(weir_block_writes)

namespace weir {

/// Errors: those of the step.
using block_importer_actor = caf::typed_actor<caf::replies_to<run_write_step>::with<nothing>>;

} // namespace weir
