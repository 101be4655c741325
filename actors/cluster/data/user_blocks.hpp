#pragma once
// Lets the leader's pin queue fetch the blocks that an owner has on other members: unpinned blocks, and those of
// contents and pins without a copy on the leader. Bitswap cannot do that, because members give each other every block.
// Reads by CID on a member without a copy use it too.
// Here the member that has a block checks the owner's right to it, as it would for a local pin.
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/store/retrieval/block_search.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/service/task.hpp"

namespace weir::cluster {

inline constexpr const char* user_block_method = "data.user-block";
inline constexpr const char* block_holder_method = "data.block-holder";

/// Answers `user_block_method`. errc::not_found if the block is missing or the owner has no right to it.
result<std::string> serve_user_block(const domain& d, block_store& blocks, const std::string& body);

/// Answers `block_holder_method` with the owner that `block_search` finds.
result<std::string> serve_block_holder(const domain& d, block_store& blocks, const std::string& body);

/// Returns the verified block from a member on which the scope's owner may read it. errc::not_found.
task<bytes> read_user_block(caf::scheduled_actor* self, const cluster_context& cluster, const records::reader& state,
                            const search_scope& scope, const cid& block);
/// Runs a `block_search` on the other members, and returns the holder's owner. errc::not_found.
task<owner_id> find_block_holder(caf::scheduled_actor* self, const cluster_context& cluster,
                                 const records::reader& state, const search_scope& scope, const cid& block);

/// A worker that takes what the fetch's owner has on other members before it asks the network. On a node that is alone
/// it is `worker`.
fetch_worker with_user_blocks(fetch_worker worker, const domain& d, const dag_fetch& fetch);

} // namespace weir::cluster
