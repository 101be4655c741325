#pragma once
// The evidence for the reuse rule (actors/model/gate/reused_parts.hpp) that the records do not have: the state of a
// piece's file, and a retrieval check of a piece without one. The check comes before the new version is placed, so no
// restart can skip it.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/service/task.hpp"

#include <set>

namespace weir {

/// Whether the piece's file is here, stays, and has no known damage.
bool has_intact_file(const piece_shelf& shelf, const piece& p);

/// False on a node without a chain or providers.
bool can_check_pieces(const domain& d);

/// Checks the copies of the pieces that have no intact file. Returns those on which no version may build.
/// errc::unreachable if a check has shown nothing about the copies, as when the node is offline. The references outlive
/// the task.
task<std::set<cid>> find_failing_pieces(caf::scheduled_actor* self, const domain& d, const piece_shelf& shelf,
                                        std::set<cid> pieces);

} // namespace weir
