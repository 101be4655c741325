#pragma once
// Lets the leader's pin queue fetch the blocks that an owner has on other members: unpinned blocks, and those of
// contents and pins without a copy on the leader. Bitswap cannot do that, because members give each other every block.
// Here the member that has a block checks the owner's right to it, as it would for a local pin.
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

inline constexpr const char* user_block_method = "data.user-block";

/// Answers `user_block_method`. errc::not_found if the block is missing or the owner has no right to it.
result<std::string> serve_user_block(const domain& d, block_store& blocks, const std::string& body);

/// A worker that takes what the fetch's owner has on other members before it asks the network. On a node that is alone
/// it is `worker`.
fetch_worker with_user_blocks(fetch_worker worker, const domain& d, const dag_fetch& fetch);

} // namespace weir::cluster
