#pragma once
// The shared tables of messages/types/cluster.hpp.
#include "messages/types/cluster.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/tables.hpp"

namespace weir::records {

template <>
struct table_of<cluster::member> {
  static constexpr table_id id = table_id::cluster_members;
  using key_type = std::string;
  static key_type key(const cluster::member& r) { return r.id; }
  static std::string encoded_key(const cluster::member& r) { return encode_key(key(r)); }
};

/// Has one record, under the key "leader".
template <>
struct table_of<cluster::leader> {
  static constexpr table_id id = table_id::cluster_leader;
  using key_type = std::string;
  static key_type key(const cluster::leader& /*unused*/ = {}) { return "leader"; }
  static std::string encoded_key(const cluster::leader& r = {}) { return encode_key(key(r)); }
};

} // namespace weir::records
