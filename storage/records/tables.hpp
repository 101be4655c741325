#pragma once
// The shared tables, typed: which record lies where under which key, and
// which index entries follow from a record.
//
// An index is a table of keys without values. The `transaction_builder` keeps
// the indexes; nobody else writes them.
#include "messages/types/accounts.hpp"
#include "messages/types/collections.hpp"
#include "messages/types/datasets.hpp"
#include "messages/types/ffs.hpp"
#include "messages/types/ipns.hpp"
#include "messages/types/records.hpp"
#include "messages/types/transaction.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/key.hpp"

#include <array>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace weir::records {

/// "contents", "deals", …; empty for a number that is no table.
std::string_view table_name(table_id table);
/// "contents/5f1c…" for error messages.
std::string describe(table_id table, std::string_view key);

/// Specialised for every record: `id`, `key_type`, `key(record)`, `encoded_key(record)`.
template <class R>
struct table_of;

#define WEIR_TABLE_(record, table, type, ...)                                                                          \
  template <>                                                                                                          \
  struct table_of<record> {                                                                                            \
    static constexpr table_id id = table_id::table;                                                                    \
    using key_type = type;                                                                                             \
    static key_type key([[maybe_unused]] const record& r) { return key_type{__VA_ARGS__}; }                            \
    static std::string encoded_key([[maybe_unused]] const record& r) {                                                 \
      return encode_key(std::forward_as_tuple(__VA_ARGS__));                                                           \
    }                                                                                                                  \
  }
using placement_key = std::tuple<content_id, std::uint32_t>;
using answer_key = std::tuple<owner_id, std::string>;
WEIR_TABLE_(content, contents, content_id, r.id);
WEIR_TABLE_(bucket, buckets, bucket_id, r.id);
WEIR_TABLE_(piece, pieces, cid, r.cid);
WEIR_TABLE_(placement, placements, placement_key, r.content, r.part);
WEIR_TABLE_(deal, deals, deal_uuid, r.uuid);
WEIR_TABLE_(provider, providers, address, r.id);
WEIR_TABLE_(selection, selections, cid, r.piece);
WEIR_TABLE_(wallet_address, wallets, address, r.addr);
WEIR_TABLE_(chain_message, chain_messages, std::string, r.id);
WEIR_TABLE_(access_token, tokens, std::string, r.hash);
WEIR_TABLE_(idempotent_answer, idempotency, answer_key, r.owner, r.key);
WEIR_TABLE_(content_selection, content_selections, content_id, r.content);
using quota_share_key = std::tuple<owner_id, std::uint32_t>;
using serial_key = std::tuple<std::string, std::string>;
using numbered_key = std::tuple<std::string, std::uint64_t>;
WEIR_TABLE_(accounts::user, users, owner_id, r.name);
WEIR_TABLE_(accounts::user_key, user_keys, answer_key, r.owner, r.hash);
WEIR_TABLE_(accounts::invitation, invitations, std::string, r.code);
WEIR_TABLE_(accounts::quota_share, quota_shares, quota_share_key, r.owner, r.number);
WEIR_TABLE_(accounts::serial_number, serial_numbers, serial_key, r.kind, r.id);
WEIR_TABLE_(accounts::numbered_object, numbered_objects, numbered_key, r.kind, r.number);
WEIR_TABLE_(accounts::provider_profile, provider_profiles, address, r.provider);
WEIR_TABLE_(ipns_key, ipns_keys, std::string, r.label);
WEIR_TABLE_(ipns_record, ipns_records, std::string, r.name);
using ffs_cid_key = std::tuple<instance_id, cid>;
using ffs_job_key = std::tuple<instance_id, ffs::job_id>;
using ffs_hook_key = std::tuple<instance_id, std::string>;
using ffs_log_key = std::tuple<instance_id, cid, std::uint64_t, ffs::job_id, std::uint32_t>;
WEIR_TABLE_(ffs::instance, ffs_instances, instance_id, r.id);
WEIR_TABLE_(ffs::cid_entry, ffs_cids, ffs_cid_key, r.instance, r.cid);
WEIR_TABLE_(ffs::job, ffs_jobs, ffs_job_key, r.instance, r.id);
WEIR_TABLE_(ffs::log_line, ffs_logs, ffs_log_key, r.instance, r.cid, static_cast<std::uint64_t>(r.time.value), r.job,
            r.number);
WEIR_TABLE_(ffs::webhook, ffs_webhooks, ffs_hook_key, r.instance, r.id);
WEIR_TABLE_(ffs::node_defaults, ffs_defaults, std::string, std::string{"node"});
WEIR_TABLE_(ffs::retrieval, ffs_retrievals, ffs_job_key, r.instance, r.id);
using collection_name_key = std::tuple<owner_id, std::string, std::string>;
using collection_entry_key = std::tuple<collection_id, std::string>;
WEIR_TABLE_(collection, collections, collection_id, r.id);
WEIR_TABLE_(collection_name, collection_names, collection_name_key, r.owner, r.name, r.suffix);
WEIR_TABLE_(collection_entry, collection_entries, collection_entry_key, r.collection, r.path);
WEIR_TABLE_(s3_key, s3_keys, std::string, r.access_key);
using dataset_row_key = std::tuple<std::string, std::uint32_t>;
template <>
inline constexpr std::uint64_t enum_size<dataset_state> = static_cast<std::uint64_t>(dataset_state::removed) + 1;
WEIR_TABLE_(dataset, datasets, std::string, r.id);
WEIR_TABLE_(dataset_name, dataset_names, std::string, r.name);
WEIR_TABLE_(generation, generations, dataset_row_key, r.dataset, r.index);
WEIR_TABLE_(dataset_content, dataset_contents, content_id, r.content);
WEIR_TABLE_(skipped_path, skipped_paths, dataset_row_key, r.dataset, r.number);
#undef WEIR_TABLE_

/// Calls X with each of them. What reads and writes a record is compiled once, in compiled.cpp, and not in every file
/// that uses one.
#define WEIR_EACH_RECORD(X)                                                                                            \
  X(content)                                                                                                           \
  X(bucket)                                                                                                            \
  X(piece)                                                                                                             \
  X(placement)                                                                                                         \
  X(deal)                                                                                                              \
  X(provider)                                                                                                          \
  X(selection)                                                                                                         \
  X(wallet_address)                                                                                                    \
  X(chain_message)                                                                                                     \
  X(access_token)                                                                                                      \
  X(idempotent_answer)                                                                                                 \
  X(collection)                                                                                                        \
  X(collection_name)                                                                                                   \
  X(collection_entry)                                                                                                  \
  X(s3_key)                                                                                                            \
  X(content_selection)                                                                                                 \
  X(accounts::user)                                                                                                    \
  X(accounts::user_key)                                                                                                \
  X(accounts::invitation)                                                                                              \
  X(accounts::quota_share)                                                                                             \
  X(accounts::serial_number)                                                                                           \
  X(accounts::numbered_object)                                                                                         \
  X(accounts::provider_profile)                                                                                        \
  X(ipns_key)                                                                                                          \
  X(ipns_record)                                                                                                       \
  X(dataset)                                                                                                           \
  X(dataset_name)                                                                                                      \
  X(generation)                                                                                                        \
  X(dataset_content)                                                                                                   \
  X(skipped_path)                                                                                                      \
  X(ffs::instance)                                                                                                     \
  X(ffs::cid_entry)                                                                                                    \
  X(ffs::job)                                                                                                          \
  X(ffs::log_line)                                                                                                     \
  X(ffs::webhook)                                                                                                      \
  X(ffs::node_defaults)                                                                                                \
  X(ffs::retrieval)

/// Indexes: the parts of the key say everything.
struct piece_contents {
  static constexpr table_id id = table_id::piece_contents;
  using key_type = std::tuple<cid, content_id, std::uint32_t>; ///< piece, content, part
};
struct piece_deals {
  static constexpr table_id id = table_id::piece_deals;
  using key_type = std::tuple<cid, deal_uuid>;
};
struct bucket_contents {
  static constexpr table_id id = table_id::bucket_contents;
  using key_type = std::tuple<bucket_id, content_id>; ///< the bucket with an empty id has the unassigned ones
};
struct cid_contents {
  static constexpr table_id id = table_id::cid_contents;
  using key_type = std::tuple<cid, content_id>;
};
struct content_entries {
  static constexpr table_id id = table_id::content_entries;
  using key_type = std::tuple<content_id, collection_id, std::string>;
};

struct ffs_cid_jobs {
  static constexpr table_id id = table_id::ffs_cid_jobs;
  using key_type = std::tuple<instance_id, cid, ffs::job_id>;
};
struct ffs_open_jobs {
  static constexpr table_id id = table_id::ffs_open_jobs;
  using key_type = std::tuple<std::string, ffs::job_id, instance_id>;
};

struct ffs_due {
  static constexpr table_id id = table_id::ffs_due;
  using key_type = std::tuple<std::string, std::uint64_t, instance_id, cid>;
};

/// A record and the revision that last wrote it.
template <class R>
struct stored {
  R value;
  revision rev;
};

using index_keys = std::vector<std::pair<table_id, std::string>>;

/// The index entries of a record.
template <class R>
index_keys index_of(const R&) {
  return {};
}
index_keys index_of(const content& c);
index_keys index_of(const placement& p);
index_keys index_of(const deal& d);
index_keys index_of(const collection_entry& e);
index_keys index_of(const ffs::job& j);
index_keys index_of(const ffs::cid_entry& e);

/// An index entry of it can change while its key stays: whoever puts it must
/// say what it was.
template <class R>
inline constexpr bool index_changes = false;
template <>
inline constexpr bool index_changes<content> = true;
template <>
inline constexpr bool index_changes<placement> = true;
template <>
inline constexpr bool index_changes<collection_entry> = true;
template <>
inline constexpr bool index_changes<ffs::job> = true;
template <>
inline constexpr bool index_changes<ffs::cid_entry> = true;

} // namespace weir::records
