#pragma once
// What an owner stores, and the quota of a user.
//
// Usage is the sum over the owner's contents and pins, each CID once. Counting it reads an index key of each, so the
// free part of a quota is divided among 16 `quota_share` records. New data is charged to one share, which lets parallel
// uploads commit without conflicts. When that share is too small, the usage is counted and the shares are written
// again. Removals need no bookkeeping, because the next count finds them.
#include "actors/support/committer.hpp"
#include "messages/types/records.hpp"

namespace weir::accounts {

/// The sorted ids of the owner's contents, including removed ones; nothing when there are `limit` or more.
result<std::optional<std::vector<content_id>>> content_ids_of(const records::reader& state, const owner_id& owner,
                                                              std::size_t limit);
/// Visits the owner's contents, newest first and including removed ones, until `visit` returns false.
status each_content_of(const records::reader& state, const owner_id& owner, const std::function<bool(content&)>& visit);

struct usage {
  std::uint64_t bytes = 0, contents = 0, pins = 0;
};
result<usage> usage_of(const records::reader& state, const records::record_store& local, const owner_id& owner);

/// The bytes that the owner may still store; nothing when there is no limit.
result<std::optional<std::uint64_t>> bytes_left(const records::reader& state, const records::record_store& local,
                                                const owner_id& owner);

/// Charges a content or pin of `size` bytes to its owner. errc::disk_full beyond the quota, and errc::forbidden when
/// the user is being deleted. Does nothing for an owner without an account.
status charge(const records::reader& state, const records::record_store& local, const owner_id& owner, const cid& root,
              std::uint64_t size, transaction_builder& t);

} // namespace weir::accounts
