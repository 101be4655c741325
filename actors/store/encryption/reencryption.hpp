#pragma once
// Moves contents from plain into encrypted pieces. A content stays in its plain piece, whose file serves its blocks,
// until one transaction records the new piece and moves the content with `piece_move`. The plain piece stays
// maintained until the encrypted one is as safe. Pure functions of a reader.
#include "actors/model/pieces/plain_copies.hpp"
#include "actors/support/committer.hpp"
#include "messages/actors/pieces.hpp"

#include <span>

namespace weir {

struct reencryption_plan {
  struct skipped_content {
    content_id id;
    std::string name, reason;
  };
  /// The most contents in a batch, which one transaction moves.
  static constexpr std::size_t max_batch_size = 16'384;
  /// The most contents that one plan considers.
  static constexpr std::size_t max_contents = 500'000;

  std::vector<content_id> waiting;           ///< not packed yet, so marking them costs nothing
  std::vector<std::vector<content>> batches; ///< to be packed again, with `encryption` set; none is empty
  std::vector<skipped_content> skipped;
  plain_copies plain;             ///< the deals of the pieces that the contents leave
  std::vector<cid> shared_pieces; ///< those of them that other contents still need, and that are therefore renewed
};

/// Leaves out contents that are encrypted, removed or failed. A batch fills about one piece of `max_piece`, or 8 GiB.
/// errc::too_large over `max_contents`.
result<reencryption_plan> plan_reencryption(const records::reader& state, std::span<const content_id> ids,
                                            std::uint64_t max_piece);

/// Those of the contents that have to be packed again, with `encryption` set.
result<std::vector<content>> contents_to_repack(const records::reader& state, std::span<const content_id> ids);

/// Marks the contents that wait for packing, and moves those that `built` has placed. `encrypted` is set to the number
/// of contents that are encrypted once this is committed.
result<transaction_builder> move_to_encrypted(const records::reader& state, std::span<const content_id> ids,
                                              const built_pieces& built, std::uint64_t& encrypted);

} // namespace weir
