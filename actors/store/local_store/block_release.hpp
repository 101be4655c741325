#pragma once
// Releases the block references of whole sets of contents. These functions block.
//
// A local table lists the groups that have been released, so that a start does not read their members again. A missing
// row costs only time.
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/gate/unread_twins.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir {

/// The contents whose blocks the gate holds back. One member stands for its group.
using held_contents = std::set<content_id>;

/// The state of one pass over dropped sets.
struct block_release_pass {
  twin_evidence twins;
  std::set<std::string> forced; ///< the keys of the sets that were offloaded with `--force`
  held_contents held{};
  std::map<cid, std::set<std::string>> awaited_checks{}; ///< the keys of the held sets that wait for each piece
};

/// `is_holder` is true if a member of the set is known to hold blocks, and false if that was not checked.
using holder_visitor = std::function<result<bool>(const content_set& set, bool is_holder)>;
/// Visits at least the sets that hold blocks and pass the filter. Usually few do, while the contents can be millions.
status each_possible_holder(const records::reader& state, const block_ledger& ledger,
                            const records::group_filter& wanted, const holder_visitor& visit);

/// errc::cancelled once the node is stopping.
status check_running(const domain& d);

/// Releases the blocks of the local contents that the piece's file now serves.
status release_packed_blocks(const domain& d, piece_shelf& shelf, const cid& piece_id);
/// Releases the blocks of a set that is offloaded, removed or failed. `key` is that of `find_set`.
status release_dropped_blocks(const domain& d, piece_shelf& shelf, const std::string& key, block_release_pass& pass);
/// The same for every set.
status release_all_dropped_blocks(const domain& d, piece_shelf& shelf, block_release_pass& pass);

/// Call it before the members of the piece's groups reference their blocks again.
status forget_released_groups(const domain& d, const records::reader& state, const cid& piece_id);

} // namespace weir
