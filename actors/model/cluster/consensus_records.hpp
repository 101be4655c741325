#pragma once
// The entries of the replicated log, and the shared records that only consensus and membership use.
#include "actors/model/cluster/tables.hpp"
#include "messages/types/feature_levels.hpp"

namespace weir::cluster {

/// The transactions that one member asks the leader of `term` to append. Without any it is a barrier.
struct proposal {
  static constexpr std::uint32_t version = 1;
  std::uint64_t term = 0;
  std::uint64_t session = 0; ///< random for each run of a member; 0 for the leader's fence
  std::uint64_t sequence = 0;
  std::vector<std::string> transactions;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("term", s.term);
    v("session", s.session);
    v("sequence", s.sequence);
    v("transactions", s.transactions);
  }
};

struct entry_body {
  static constexpr std::uint32_t version = 1;
  unix_ms time; ///< the leader's
  std::vector<proposal> proposals;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("time", s.time);
    v("proposals", s.proposals);
  }
};

/// Every replicated transaction writes this record, so the journal stores it atomically with the transaction.
struct log_position {
  static constexpr std::uint32_t version = 2;
  static constexpr const char* key = "position";
  std::uint64_t index = 0;
  std::uint64_t done = 0; ///< transactions of that entry, including refused ones
  std::uint64_t hash = 0; ///< of every transaction since the first that had one; 0 in the oldest logs

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("index", s.index);
    v("done", s.done);
    v("hash", s.hash, 2);
  }
};

/// The feature level: the newest formats that every member supports. Without this record it is 1.
struct cluster_level {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "level";
  std::uint64_t level = 1;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("level", s.level);
  }
};

/// Exists from a recovery or an import until the operator resumes payments.
struct payment_pause {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "payments-paused";
  std::string reason; ///< "recovery" or "import"
  unix_ms since;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("reason", s.reason);
    v("since", s.since);
  }
};

struct cluster_identity {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "cluster";
  std::string id; ///< a UUID
  unix_ms created;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("created", s.created);
  }
};

struct member_invitation {
  static constexpr std::uint32_t version = 2;
  std::string key; ///< SHA-256 of the secret, in hexadecimal
  unix_ms expires;
  member_id used_by;   ///< only this peer may present it again, to finish an interrupted join
  std::string maker{}; ///< these two are as in `access_token`
  std::vector<std::string> maker_users{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("hash", s.key);
    v("expires", s.expires);
    v("usedBy", s.used_by);
    v("maker", s.maker, 2);
    v("makerUsers", s.maker_users, 2);
  }
};

/// A private key, encrypted with the cluster's secret.
struct shared_key {
  static constexpr std::uint32_t version = 1;
  std::string key; ///< "wallet/ADDRESS", "ipns/NAME" or "seed"
  std::string sealed;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.key);
    v("sealed", s.sealed);
  }
};

template <class Record, table_id Table>
struct keyed_table {
  static constexpr table_id id = Table;
  using key_type = std::string;
  static key_type key(const Record& r) { return r.key; }
  static std::string encoded_key(const Record& r) { return r.key; }
};

} // namespace weir::cluster

namespace weir::records {

template <>
struct table_of<cluster::log_position> : cluster::keyed_table<cluster::log_position, table_id::cluster_state> {};
template <>
struct table_of<cluster::cluster_level> : cluster::keyed_table<cluster::cluster_level, table_id::cluster_state> {};
template <>
struct table_of<cluster::payment_pause> : cluster::keyed_table<cluster::payment_pause, table_id::cluster_payments> {};
template <>
struct table_of<cluster::cluster_identity>
    : cluster::keyed_table<cluster::cluster_identity, table_id::cluster_identity> {};
template <>
struct table_of<cluster::member_invitation>
    : cluster::keyed_table<cluster::member_invitation, table_id::cluster_invitations> {};
template <>
struct table_of<cluster::shared_key> : cluster::keyed_table<cluster::shared_key, table_id::cluster_keys> {};

} // namespace weir::records
