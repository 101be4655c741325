#pragma once
// The shared records of what others report: metrics of providers, and the deals of any client.

#include "messages/types/records.hpp"

namespace weir {

/// Numbers and booleans are kept as their JSON text.
struct metric {
  std::string name;
  std::string value;

  friend bool operator==(const metric&, const metric&) = default;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("value", s.value);
  }
};

/// What one source says of one provider. Key: source, provider.
struct provider_metrics {
  static constexpr std::uint32_t version = 1;

  std::string source;
  address provider;
  std::vector<metric> values; ///< sorted by name

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("source", s.source);
    v("provider", s.provider);
    v("values", s.values);
  }
};

/// The state of filrep or of a feed that the node reads. Key: name.
struct metric_source {
  static constexpr std::uint32_t version = 1;

  std::string name;
  std::vector<cid> heads; ///< of a feed: the entries that were read last, newest first
  std::uint32_t providers = 0;
  unix_ms updated;
  weir::problem problem;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("name", s.name);
    v("heads", s.heads);
    v("providers", s.providers);
    v("updated", s.updated);
    v("problem", s.problem);
  }
};

/// An entry of the node's own feed. Key: number.
struct feed_entry {
  static constexpr std::uint32_t version = 1;

  std::uint64_t number = 0;
  cid id;
  bytes block;       ///< Pando metadata in DAG-JSON
  bytes signed_head; ///< names this entry as the newest
  bytes digest;      ///< of the metrics, to publish only what changed

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("number", s.number);
    v("id", s.id);
    v("block", s.block);
    v("signedHead", s.signed_head);
    v("digest", s.digest);
  }
};

/// A client address whose deals are followed, whoever made them. Key: client.
struct tracked_client {
  static constexpr std::uint32_t version = 1;

  address client;
  epoch last_height = no_epoch; ///< the market's events were read up to here
  deal_id last_listed;          ///< the highest id that the explorer returned
  weir::problem problem;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("client", s.client);
    v("lastHeight", s.last_height);
    v("lastListed", s.last_listed);
    v("problem", s.problem);
  }
};

/// Key: client, id.
struct tracked_deal {
  static constexpr std::uint32_t version = 1;

  address client;
  deal_id id;
  address provider;
  cid piece;
  std::uint64_t padded_size = 0;
  std::string label;
  bool verified = false;
  std::uint64_t sector = 0;
  epoch start = no_epoch, activation = no_epoch, expiration = no_epoch;
  deal_state state = deal_state::published;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("client", s.client);
    v("id", s.id);
    v("provider", s.provider);
    v("piece", s.piece);
    v("paddedSize", s.padded_size);
    v("label", s.label);
    v("verified", s.verified);
    v("sector", s.sector);
    v("start", s.start);
    v("activation", s.activation);
    v("expiration", s.expiration);
    v("state", s.state);
  }
};

} // namespace weir
