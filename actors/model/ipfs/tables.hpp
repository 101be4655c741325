#pragma once
// The shared tables of messages/types/ipfs.hpp.
#include "messages/types/ipfs.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/tables.hpp"

namespace weir::records {

template <>
inline constexpr std::uint64_t enum_size<fetch_state> = static_cast<std::uint64_t>(fetch_state::failed) + 1;

template <>
struct table_of<public_root> {
  static constexpr table_id id = table_id::public_roots;
  using key_type = std::tuple<cid, owner_id, content_id>;
  static key_type key(const public_root& r) { return {r.cid, r.owner, r.content}; }
  static std::string encoded_key(const public_root& r) { return encode_key(key(r)); }
};

template <>
struct table_of<dag_fetch> {
  static constexpr table_id id = table_id::fetches;
  using key_type = std::tuple<owner_id, std::string>;
  static key_type key(const dag_fetch& r) { return {r.owner, r.id}; }
  static std::string encoded_key(const dag_fetch& r) { return encode_key(key(r)); }
};

} // namespace weir::records
