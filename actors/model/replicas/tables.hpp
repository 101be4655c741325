#pragma once
// The shared tables of messages/types/replicas.hpp.
#include "messages/types/replicas.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/tables.hpp"

namespace weir::records {

template <>
inline constexpr std::uint64_t
    enum_size<cluster::replica_state> = static_cast<std::uint64_t>(cluster::replica_state::releasing) + 1;

template <>
struct table_of<cluster::replicated_object> {
  static constexpr table_id id = table_id::replicated_objects;
  using key_type = cluster::object_id;
  static key_type key(const cluster::replicated_object& r) { return r.id; }
  static std::string encoded_key(const cluster::replicated_object& r) { return r.id.value; }
};

template <>
struct table_of<cluster::replica> {
  static constexpr table_id id = table_id::replicas;
  using key_type = std::tuple<cluster::object_id, cluster::member_id>;
  static key_type key(const cluster::replica& r) { return {r.object, r.member}; }
  static std::string encoded_key(const cluster::replica& r) { return encode_key(key(r)); }
};

template <>
struct table_of<cluster::member_health> {
  static constexpr table_id id = table_id::member_health;
  using key_type = cluster::member_id;
  static key_type key(const cluster::member_health& r) { return r.member; }
  static std::string encoded_key(const cluster::member_health& r) { return r.member; }
};

template <>
struct table_of<cluster::pin_expiry> {
  static constexpr table_id id = table_id::pin_expiries;
  using key_type = std::tuple<std::uint64_t, cluster::object_id>;
  static key_type key(const cluster::pin_expiry& r) { return {r.time, r.object}; }
  static std::string encoded_key(const cluster::pin_expiry& r) { return encode_key(key(r)); }
};

} // namespace weir::records
