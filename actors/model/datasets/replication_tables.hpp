#pragma once
// The shared tables of messages/types/replication.hpp and market.hpp.

#include "actors/model/datasets/dataset_options.hpp"
#include "messages/types/market.hpp"
#include "messages/types/replication.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// Further settings of a replication. There is no record while all have their defaults. Key: replication.
struct replication_limits {
  static constexpr std::uint32_t version = 1;
  static constexpr std::size_t max_pieces = 10'000;

  std::string replication;
  std::uint32_t max_deals = 0; ///< live deals; 0: no limit
  std::vector<cid> pieces{};   ///< sorted; only these get deals; empty: all
  bool allow_padding = false;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("replication", s.replication);
    v("maxDeals", s.max_deals);
    v("pieces", s.pieces);
    v("allowPadding", s.allow_padding);
  }
};

} // namespace weir

namespace weir::records {

template <>
struct table_of<replication_limits> {
  static constexpr table_id id = table_id::replication_limits;
  using key_type = std::string;
  static key_type key(const replication_limits& r) { return r.replication; }
  static std::string encoded_key(const replication_limits& r) { return encode_key(key(r)); }
};

template <>
inline constexpr std::uint64_t enum_size<replication_state> = static_cast<std::uint64_t>(replication_state::removed)
                                                              + 1;

template <>
struct table_of<replication> {
  static constexpr table_id id = table_id::replications;
  using key_type = std::string;
  static key_type key(const replication& r) { return r.id; }
  static std::string encoded_key(const replication& r) { return encode_key(key(r)); }
};

template <>
struct table_of<replication_car> {
  static constexpr table_id id = table_id::replication_cars;
  using key_type = std::tuple<std::string, std::uint32_t>;
  static key_type key(const replication_car& r) { return {r.replication, r.number}; }
  static std::string encoded_key(const replication_car& r) { return encode_key(key(r)); }
};

template <>
struct table_of<provider_usage> {
  static constexpr table_id id = table_id::provider_usage;
  using key_type = std::tuple<std::string, address>;
  static key_type key(const provider_usage& r) { return {r.replication, r.provider}; }
  static std::string encoded_key(const provider_usage& r) { return encode_key(key(r)); }
};

template <>
struct table_of<provider_metrics> {
  static constexpr table_id id = table_id::provider_metrics;
  using key_type = std::tuple<std::string, address>;
  static key_type key(const provider_metrics& r) { return {r.source, r.provider}; }
  static std::string encoded_key(const provider_metrics& r) { return encode_key(key(r)); }
};

template <>
struct table_of<metric_source> {
  static constexpr table_id id = table_id::metric_sources;
  using key_type = std::string;
  static key_type key(const metric_source& r) { return r.name; }
  static std::string encoded_key(const metric_source& r) { return encode_key(key(r)); }
};

template <>
struct table_of<feed_entry> {
  static constexpr table_id id = table_id::feed_entries;
  using key_type = std::uint64_t;
  static key_type key(const feed_entry& r) { return r.number; }
  static std::string encoded_key(const feed_entry& r) { return encode_key(key(r)); }
};

template <>
struct table_of<tracked_client> {
  static constexpr table_id id = table_id::tracked_clients;
  using key_type = address;
  static key_type key(const tracked_client& r) { return r.client; }
  static std::string encoded_key(const tracked_client& r) { return encode_key(key(r)); }
};

template <>
struct table_of<tracked_deal> {
  static constexpr table_id id = table_id::tracked_deals;
  using key_type = std::tuple<address, std::uint64_t>;
  static key_type key(const tracked_deal& r) { return {r.client, r.id.value}; }
  static std::string encoded_key(const tracked_deal& r) { return encode_key(key(r)); }
};

template <>
struct table_of<auction_job> {
  static constexpr table_id id = table_id::auction_jobs;
  using key_type = std::tuple<std::string, cid>;
  static key_type key(const auction_job& r) { return {r.replication, r.piece}; }
  static std::string encoded_key(const auction_job& r) { return encode_key(key(r)); }
};

} // namespace weir::records
