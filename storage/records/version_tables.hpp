#pragma once
// The tables of messages/types/entry_versions.hpp.
#include "messages/types/entry_versions.hpp"
#include "storage/records/tables.hpp"

namespace weir::records {

template <>
inline constexpr std::uint64_t enum_size<versioning_state> = static_cast<std::uint64_t>(versioning_state::suspended)
                                                             + 1;
template <>
inline constexpr std::uint64_t enum_size<lock_mode> = static_cast<std::uint64_t>(lock_mode::compliance) + 1;

template <>
struct table_of<collection_policy> {
  static constexpr table_id id = table_id::collection_policies;
  using key_type = collection_id;
  static key_type key(const collection_policy& r) { return r.collection; }
  static std::string encoded_key(const collection_policy& r) { return encode_key(key(r)); }
};

template <>
struct table_of<collection_document> {
  static constexpr table_id id = table_id::collection_documents;
  using key_type = std::tuple<collection_id, std::string>;
  static key_type key(const collection_document& r) { return {r.collection, r.name}; }
  static std::string encoded_key(const collection_document& r) { return encode_key(key(r)); }
};

/// The key has the complement of the sequence number, so that the newest version of a path comes first.
template <>
struct table_of<entry_version> {
  static constexpr table_id id = table_id::entry_versions;
  using key_type = std::tuple<collection_id, std::string, std::uint64_t>;
  static key_type key(const entry_version& r) { return {r.entry.collection, r.entry.path, ~r.sequence}; }
  static std::string encoded_key(const entry_version& r) { return encode_key(key(r)); }
};

template <>
struct table_of<version_totals> {
  static constexpr table_id id = table_id::version_totals;
  using key_type = collection_id;
  static key_type key(const version_totals& r) { return r.collection; }
  static std::string encoded_key(const version_totals& r) { return encode_key(key(r)); }
};

struct content_versions {
  static constexpr table_id id = table_id::content_versions;
  using key_type = std::tuple<content_id, collection_id, std::string, std::uint64_t>;
};

template <>
inline index_keys index_of<entry_version>(const entry_version& v) {
  if (v.delete_marker)
    return {};
  const content_versions::key_type key{v.entry.content, v.entry.collection, v.entry.path, ~v.sequence};
  return {{content_versions::id, encode_key(key)}};
}

} // namespace weir::records
