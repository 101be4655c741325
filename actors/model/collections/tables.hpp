#pragma once
// Records that refer to a path of a collection, and their tables.
#include "actors/model/credentials/tables.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// The path that a content gets once it has been fetched. Key: owner, content.
struct pending_entry {
  static constexpr std::uint32_t version = 1;
  owner_id owner;
  content_id content; ///< also the id of the fetch
  collection_id collection;
  std::string path;
  bool overwrite = false;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("content", s.content);
    v("collection", s.collection);
    v("path", s.path);
    v("overwrite", s.overwrite);
  }
};

namespace records {

template <>
struct table_of<pending_entry> {
  static constexpr table_id id = table_id::pending_entries;
  using key_type = std::tuple<owner_id, content_id>;
  static key_type key(const pending_entry& r) { return {r.owner, r.content}; }
  static std::string encoded_key(const pending_entry& r) { return encode_key(key(r)); }
};

} // namespace records

} // namespace weir
