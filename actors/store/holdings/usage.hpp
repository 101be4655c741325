#pragma once
// What an owner stores, and the one check of a quota, for users and FFS instances.
//
// Usage is the owner's account (storage/records/groups/usage.hpp), plus what only this node has: reservations for
// uploads and parts (reservation.hpp), and unpinned blocks. Reading it costs the same at any size.
//
// Transactions that would exceed a quota together must conflict. The free part of a user's quota is divided among 16
// `quota_share` records, so that parallel uploads rarely do. An instance's transactions rewrite the instance's record.
#include "actors/model/accounts/limits.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/records.hpp"

namespace weir::accounts {

/// The sorted ids of the owner's contents, including removed ones; nothing when there are `limit` or more.
result<std::optional<std::vector<content_id>>> content_ids_of(const records::reader& state, const owner_id& owner,
                                                              std::size_t limit);

struct usage {
  std::uint64_t bytes = 0, contents = 0, pins = 0;
};
result<usage> usage_of(const records::reader& state, const records::record_store& local, const owner_id& owner);

/// The limit on bytes of a user or an instance; 0 is none. errc::forbidden when the user is being deleted.
result<std::uint64_t> quota_of(const records::reader& state, const owner_id& owner);
/// The errc::disk_full of a quota. With `unfinished` it mentions uploads and unpinned blocks.
error over_quota(const owner_id& owner, std::uint64_t used, std::uint64_t quota, bool unfinished);
/// Tells a full disk from an exceeded quota, whose error names its limit.
inline bool is_disk_full(const error& e) {
  return e.code == errc::disk_full && e.limit.empty();
}

/// The bytes that the owner may still store; nothing when there is no limit.
result<std::optional<std::uint64_t>> bytes_left(const records::reader& state, const records::record_store& local,
                                                const owner_id& owner);
/// errc::disk_full unless `size` more bytes fit in the quota.
status check_free(const records::reader& state, const records::record_store& local, const owner_id& owner,
                  std::uint64_t size);
/// errc::disk_full if an upload of this size cannot fit, even if it duplicates or replaces stored data.
status check_upload_size(const records::reader& state, const records::record_store& local, const owner_id& owner,
                         std::uint64_t size);

/// Charges the owners for what `t` changes in their accounts, so a replacement costs its difference. Call it when `t`
/// is complete. errc::disk_full beyond a quota, errc::too_large beyond `max_entries`, and errc::forbidden when a user
/// is being deleted. A deletion always passes.
status charge(const records::reader& state, const records::record_store& local, transaction_builder& t);
/// The same before `t` has the record that makes the owner store `root` with `size` bytes.
status charge(const records::reader& state, const records::record_store& local, const owner_id& owner, const cid& root,
              std::uint64_t size, transaction_builder& t);

} // namespace weir::accounts
