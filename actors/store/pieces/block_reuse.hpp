#pragma once
// Decides which leaves a packing leaves out because the pieces of a file's previous version have them.
// docs/internals/block-reuse.md has the rules.
#include "actors/model/pieces/plan.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"

#include <functional>
#include <map>

namespace weir {

/// What a large file may reuse. Both lists are empty if it has no usable previous version.
struct previous_version {
  std::vector<placement> parts{}; ///< of that version, in the pieces that may be reused
  std::vector<cid> leaves{};      ///< of that version, sorted
};
/// By the new content.
using previous_versions = std::map<content_id, previous_version>;
/// The placements of a content in earlier pieces, by the content. Their part numbers are set by `number_reused_parts`.
using reused_parts = std::map<content_id, std::vector<placement>>;

using block_locator = std::function<result<std::vector<block_place>>(const cid&)>;

/// Removes the reused leaves from `contents`, and adds the room that their pieces take in the name list. Contents with
/// the same root share their blocks, so they reuse leaves only if all are in `previous` and have one owner.
result<reused_parts> omit_reused_leaves(std::vector<content_blocks>& contents, const previous_versions& previous,
                                        const block_locator& locate, const piece_options& options);

/// Numbers the reused parts after those of the plans, and raises the count in both. Drops the contents that no plan
/// has.
void number_reused_parts(std::vector<planned_piece>& plans, reused_parts& reused);

} // namespace weir
