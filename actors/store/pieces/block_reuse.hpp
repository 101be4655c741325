#pragma once
// Decides which leaves a packing leaves out because earlier pieces have them.
// docs/internals/block-reuse.md has the rules.
#include "actors/model/pieces/plan.hpp"
#include "messages/types/records.hpp"

#include <map>

namespace weir {

/// The leaves of a new file that it may leave in one piece.
struct earlier_part {
  placement at{}; ///< of an earlier file that has some of them
  std::vector<cid> leaves{};
};
/// What a large file may reuse. No leaf and no piece is in it twice.
using previous_version = std::vector<earlier_part>;
/// By the new content.
using previous_versions = std::map<content_id, previous_version>;
/// The placements of a content in earlier pieces, by the content. Their part numbers are set by `number_reused_parts`.
using reused_parts = std::map<content_id, std::vector<placement>>;

/// The most that one reused piece adds to a content's line in the name list.
inline constexpr std::uint64_t listed_piece_size = 320;

/// Removes the reused leaves from `contents`, and adds the room that their pieces take in the name list. Contents with
/// the same root share their blocks, so they reuse leaves only if all are in `previous` and have one owner.
reused_parts omit_reused_leaves(std::vector<content_blocks>& contents, const previous_versions& previous,
                                const piece_options& options);

/// Numbers the reused parts after those of the plans, and raises the count in both. Drops the contents that no plan
/// has.
void number_reused_parts(std::vector<planned_piece>& plans, reused_parts& reused);

} // namespace weir
