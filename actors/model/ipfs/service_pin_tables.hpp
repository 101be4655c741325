#pragma once
// The records of the Pinning Service API, and their tables.
#include "actors/model/ipfs/tables.hpp"

namespace weir {

struct service_pin {
  struct meta_entry {
    std::string key, value;

    friend bool operator==(const meta_entry&, const meta_entry&) = default;
    template <class Self, class V>
    static void fields(Self& s, V& v) {
      v("key", s.key);
      v("value", s.value);
    }
  };

  static constexpr std::uint32_t version = 1;
  static constexpr std::size_t max_meta_entries = 1000;
  owner_id owner;
  unix_ms created; ///< unique for the owner, because clients page by it
  std::string id;
  weir::cid cid;
  std::string name;
  std::vector<std::string> origins; ///< also those that the fetch cannot use
  std::vector<meta_entry> meta;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("created", s.created);
    v("id", s.id);
    v("cid", s.cid);
    v("name", s.name);
    v("origins", s.origins);
    v("meta", s.meta);
  }
};

/// The content of a pin object that was replaced. It stays until its successor is a content, so that the blocks they
/// share are not fetched again and a replacement that fails loses nothing.
struct replaced_content {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  content_id content;
  content_id successor; ///< empty once that has been deleted

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("content", s.content);
    v("successor", s.successor);
  }
};

namespace records {

template <>
struct table_of<service_pin> {
  static constexpr table_id id = table_id::service_pins;
  using key_type = std::tuple<owner_id, std::uint64_t>; ///< sorts the newest first
  static key_type key(const owner_id& owner, unix_ms created) {
    return {owner, ~static_cast<std::uint64_t>(created.value)};
  }
  static key_type key(const service_pin& r) { return key(r.owner, r.created); }
  static std::string encoded_key(const service_pin& r) { return encode_key(key(r)); }
};

template <>
struct table_of<replaced_content> {
  static constexpr table_id id = table_id::replaced_contents;
  using key_type = std::tuple<owner_id, content_id>;
  static key_type key(const replaced_content& r) { return {r.owner, r.content}; }
  static std::string encoded_key(const replaced_content& r) { return encode_key(key(r)); }
};

} // namespace records

} // namespace weir
