#pragma once
// What people have asked of providers and retrieval servers, and the tables of those records.
#include "storage/records/tables.hpp"

namespace weir::accounts {

/// The operator wants this provider to get the next deal of the piece. Key: piece, provider.
struct preferred_provider {
  static constexpr std::uint32_t version = 1;
  cid piece;
  address provider;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("provider", s.provider);
  }
};

/// An autoretrieve server that was registered through the Estuary API. Key: hash.
struct retrieval_server {
  static constexpr std::uint32_t version = 1;
  std::string hash; ///< SHA-256 of its token, in hexadecimal
  std::string handle, peer;
  std::vector<std::string> addresses;
  unix_ms last_seen;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("hash", s.hash);
    v("handle", s.handle);
    v("peer", s.peer);
    v("addresses", s.addresses);
    v("lastSeen", s.last_seen);
  }
};

} // namespace weir::accounts

namespace weir::records {

template <>
struct table_of<accounts::preferred_provider> {
  static constexpr table_id id = table_id::preferred_providers;
  using key_type = std::tuple<cid, address>;
  static key_type key(const accounts::preferred_provider& r) { return {r.piece, r.provider}; }
  static std::string encoded_key(const accounts::preferred_provider& r) { return encode_key(key(r)); }
};

template <>
struct table_of<accounts::retrieval_server> {
  static constexpr table_id id = table_id::retrieval_servers;
  using key_type = std::string;
  static key_type key(const accounts::retrieval_server& r) { return r.hash; }
  static std::string encoded_key(const accounts::retrieval_server& r) { return r.hash; }
};

} // namespace weir::records
