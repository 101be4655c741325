#pragma once
// The records of share links and grants, and their tables.
#include "storage/records/tables.hpp"

namespace weir {

/// Lets anyone who has its token download one content until it expires. Key: owner, hash.
struct share_link {
  static constexpr std::uint32_t version = 2;
  owner_id owner;
  std::string hash; ///< SHA-256 of the token, in hexadecimal
  collection_id collection;
  std::string path; ///< follows the file when that is moved
  content_id content;
  unix_ms created, expires;
  std::string maker{}; ///< as in `access_token`

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("hash", s.hash);
    v("collection", s.collection);
    v("path", s.path);
    v("content", s.content);
    v("created", s.created);
    v("expires", s.expires);
    v("maker", s.maker, 2);
  }
};

/// Lets a user reach a collection of another owner. Key: collection, user.
struct collection_grant {
  static constexpr std::uint32_t version = 1;
  collection_id collection;
  owner_id user;
  bool can_write = false;
  unix_ms created{};
  std::string maker{}; ///< as in `access_token`

  const char* access() const { return can_write ? "write" : "read"; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("user", s.user);
    v("canWrite", s.can_write);
    v("created", s.created);
    v("maker", s.maker);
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

template <>
struct table_of<collection_grant> {
  static constexpr table_id id = table_id::collection_grants;
  using key_type = std::tuple<collection_id, owner_id>;
  static key_type key(const collection_grant& r) { return {r.collection, r.user}; }
  static std::string encoded_key(const collection_grant& r) { return encode_key(key(r)); }
};

} // namespace records

} // namespace weir
