#pragma once
// The rules that every transaction of the domain must keep, whichever code has built it. The committer checks them
// before it proposes the transaction.
//
//   legal-state     The state of a piece or a deal moves only along its table in states.cpp.
//   keeps-a-copy    The node gives up no local file, warm copy or renewal that is the last copy of wanted data.
//   lock-stays      A version under a compliance lock or a legal hold stays, and the lock is not shortened.
//
// A loss that the outside world has caused, such as a missing file or a slashed deal, breaks none of them.
#include "actors/support/committer.hpp"

namespace weir {

/// `state` is the snapshot that the transaction was built from. The records that decide the answer become
/// preconditions.
result<std::optional<invariant_violation>> check_invariants(const records::reader& state, transaction& t, unix_ms now);

} // namespace weir
