#pragma once
// The record of a share link, and its table.
#include "storage/records/tables.hpp"

namespace weir {

/// Lets anyone who has its token download one content until it expires. Key: owner, hash.
struct share_link {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  std::string hash; ///< SHA-256 of the token, in hexadecimal
  collection_id collection;
  std::string path; ///< follows the file when that is moved
  content_id content;
  unix_ms created, expires;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("hash", s.hash);
    v("collection", s.collection);
    v("path", s.path);
    v("content", s.content);
    v("created", s.created);
    v("expires", s.expires);
  }
};

namespace records {

template <>
struct table_of<share_link> {
  static constexpr table_id id = table_id::share_links;
  using key_type = std::tuple<owner_id, std::string>;
  static key_type key(const share_link& r) { return {r.owner, r.hash}; }
  static std::string encoded_key(const share_link& r) { return encode_key(key(r)); }
};

} // namespace records

} // namespace weir
