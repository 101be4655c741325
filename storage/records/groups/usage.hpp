#pragma once
// The account of what each owner stores.
//
// The record store derives the account while it applies a transaction, and writes both in one batch. Transactions and
// the journal never contain it. So it is also right for the transactions of a cluster member that does not know it, and
// it can be counted again from the records. Only readers of the newest state, and batches on them, have it.
//
// Keys are hashes, so that nothing of a deleted owner is left to erase. The limits are in
// actors/store/holdings/usage.hpp.
#include "storage/records/reader.hpp"

#include <list>
#include <map>
#include <mutex>
#include <span>

namespace weir::records {

/// The bytes of an entry's path and metadata that do not count as stored data.
inline constexpr std::size_t free_entry_bytes = 256;
/// The bytes of an owner's settings that do not count as stored data.
inline constexpr std::uint64_t free_settings_bytes = 256 * 1024;

struct owner_usage {
  static constexpr std::uint32_t version = 2;
  std::uint64_t bytes = 0;    ///< of contents and pins, each CID once, and of the metadata of entries
  std::uint64_t repeated = 0; ///< bytes of the further copies of CIDs that are in several of the owner's buckets
  std::uint64_t contents = 0, pins = 0, collections = 0, entries = 0, open_buckets = 0, fetches = 0;
  std::vector<std::uint64_t> size_classes; ///< the number of CIDs for each bit width of their size
  /// Bytes of the names, policies and documents of collections, and of large pin requests. What exceeds
  /// `free_settings_bytes` is also part of `bytes`.
  std::uint64_t settings = 0;

  /// At least the size of the owner's largest CID, and less than twice that.
  std::uint64_t max_cid_size() const;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("bytes", s.bytes);
    v("repeated", s.repeated);
    v("contents", s.contents);
    v("pins", s.pins);
    v("collections", s.collections);
    v("entries", s.entries);
    v("openBuckets", s.open_buckets);
    v("fetches", s.fetches);
    v("sizeClasses", s.size_classes);
    v("settings", s.settings, 2);
  }
};

result<owner_usage> read_usage(const reader& state, const owner_id& owner);
/// The size of the DAG as the owner already stores it; 0 if the owner does not.
result<std::uint64_t> stored_size(const reader& state, const owner_id& owner, const cid& root);

/// The owner whose account a pin of `pin_owner` counts for. Empty for the hot copies of FFS, which count by their CID
/// entries.
owner_id account_of_pin(const owner_id& pin_owner);

/// Enters a pin of a node without a cluster into the account, because that pin is in a local table.
struct pin_claim {
  static constexpr std::uint32_t version = 1;
  std::string key, account, root; ///< hashes
  std::uint64_t bytes = 0;

  static pin_claim of(const owner_id& owner, const cid& root, std::uint64_t bytes);
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("key", s.key);
    v("account", s.account);
    v("root", s.root);
    v("bytes", s.bytes);
  }
};

template <>
struct table_of<pin_claim> {
  static constexpr table_id id = table_id::pin_claims;
  using key_type = std::string;
  static key_type key(const pin_claim& r) { return r.key; }
  static std::string encoded_key(const pin_claim& r) { return r.key; }
};

struct usage_change {
  owner_id owner; ///< empty if only pin claims changed the account
  owner_usage before, after;
};

struct derived_usage {
  std::vector<mutation> rows; ///< of table_id::usage
  std::vector<usage_change> changes;
};

/// Whether the records of the table count in an account.
bool counts_for_usage(table_id table);
/// What the mutations, applied to `state`, do to the accounts.
result<derived_usage> derive_usage(const reader& state, std::span<const mutation> mutations);
/// The same for records that `state` has and its accounts lack. Collections must be counted before their entries.
result<derived_usage> count_stored_usage(const reader& state, std::span<const mutation> stored_records);
/// The same for accounts that lack only the settings.
result<derived_usage> count_stored_settings(const reader& state, std::span<const mutation> stored_records);

/// Bytes that are on this node and in no record yet (actors/store/holdings/reservation.hpp). In memory only.
struct usage_reservations {
  struct entry {
    std::uint64_t bytes = 0;
    std::uint64_t firm = 0; ///< the part of `bytes` that fits in the free quota
    bool is_parts = false;
    content_id becomes;
    cid tree;      ///< a DAG that consists of `bytes` and the owner's contents
    cid successor; ///< a DAG whose pin replaces one that frees `credit` bytes
    std::uint64_t credit = 0;
    std::function<void()> cancel;
  };

  std::mutex mutex;
  std::map<owner_id, std::list<entry>> owners;
};

} // namespace weir::records
