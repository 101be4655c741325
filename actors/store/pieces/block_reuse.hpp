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
  std::uint32_t copies = 0;       ///< that the new file needs, and that the pieces have
  std::vector<placement> parts{}; ///< of that version, in the pieces that may be reused
  std::vector<cid> leaves{};      ///< of that version, sorted
};
/// By the new content.
using previous_versions = std::map<content_id, previous_version>;
/// The placements of a content in earlier pieces, by the content. Their part numbers are set by `number_reused_parts`.
using reused_parts = std::map<content_id, std::vector<placement>>;

struct reuse_limits {
  /// A piece is reused only if the packing takes one part in so many of it. Otherwise it drains.
  std::uint64_t min_share = 8;
  /// If more than `max_small_shares` pieces each give a file less than `small_share` bytes, the smallest shares are
  /// packed again until half as many are left.
  std::uint64_t small_share = 128 << 20;
  std::size_t max_small_shares = 64;
  std::size_t max_pieces = 2048; ///< for one file; its line in the name list has them all
};

using block_locator = std::function<result<std::vector<block_place>>(const cid&)>;

/// Removes the reused leaves from `contents`, and adds the room that their pieces take in the name list. Contents with
/// the same root share their blocks, so they reuse leaves only if all are in `previous` and have one owner.
result<reused_parts> omit_reused_leaves(std::vector<content_blocks>& contents, const previous_versions& previous,
                                        const block_locator& locate, const piece_options& options,
                                        const reuse_limits& limits = {});

/// Numbers the reused parts after those of the plans, and raises the count in both. Drops the contents that no plan
/// has.
void number_reused_parts(std::vector<planned_piece>& plans, reused_parts& reused);

} // namespace weir
