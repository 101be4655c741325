#pragma once
// The contents in the orders that people ask for: the newest, the largest, or the first name of the alphabet first.
#include "storage/records/tables.hpp"

namespace weir::records {

struct content_order {
  static constexpr table_id id = table_id::content_order;
  /// "created", "size" or "name"; its place in that order; owner, content.
  using key_type = std::tuple<std::string, std::string, owner_id, content_id>;

  /// The order that has one owner's contents. Their place is the CID's bytes and then the size of the DAG as 8 bytes,
  /// or empty for a removed content. So an owner's usage can be counted from the keys alone.
  static std::string of_owner(const owner_id& owner) { return "owner/" + owner.value; }
};

} // namespace weir::records
