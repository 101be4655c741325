#pragma once
// Contents whose blocks a member holds in place of a piece file.
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

/// Records this member's copy of each local content that it has copied out of the piece. It is a step for
/// `commit_steps`.
result<transaction_builder> register_held_contents(const domain& d, const block_ledger& ledger,
                                                   const records::reader& state, const cid& piece_id, bool& more);

} // namespace weir::cluster
