#pragma once
// The generation that new parts of the catalog belong to. A recovery writes the next one, which begins with a base.
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir {

struct catalog_state {
  static constexpr std::uint32_t version = 1;
  static constexpr const char* key = "node";
  std::uint64_t generation = 1;
  std::string lineage; ///< a UUID

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("generation", s.generation);
    v("lineage", s.lineage);
  }
};

template <>
struct records::table_of<catalog_state> {
  static constexpr table_id id = table_id::catalog_state;
  using key_type = std::string;
  static key_type key(const catalog_state&) { return catalog_state::key; }
  static std::string encoded_key(const catalog_state& r) { return encode_key(key(r)); }
};

} // namespace weir
