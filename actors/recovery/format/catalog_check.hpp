#pragma once
// What the node found when it read a piece as a recovery would. The catalog does not hold these records.
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// Of a piece with one of the node's own parts, or of a *foreign* piece: one that the node's addresses pay for and that
/// it has no record of. Key: piece.
struct catalog_check {
  static constexpr std::uint32_t version = 5; ///< as `piece`, because both hold a `catalog_part`
  weir::cid piece;
  bool is_foreign = false;
  epoch checked_at = no_epoch;
  weir::problem problem{}; ///< of the last read
  epoch failing_since = no_epoch;
  bool is_written_off = false; ///< an own part is written again, and a foreign piece is no longer tried

  // Of a foreign piece.
  std::vector<deal_id> deals{};
  bool opens = false; ///< with a key of this node's seed
  catalog_part part{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("isForeign", s.is_foreign);
    v("checkedAt", s.checked_at);
    v("problem", s.problem);
    v("failingSince", s.failing_since);
    v("isWrittenOff", s.is_written_off);
    v("deals", s.deals);
    v("opens", s.opens);
    v("part", s.part);
  }
};

template <>
struct records::table_of<catalog_check> {
  static constexpr table_id id = table_id::catalog_checks;
  using key_type = cid;
  static key_type key(const catalog_check& r) { return r.piece; }
  static std::string encoded_key(const catalog_check& r) { return encode_key(key(r)); }
};

} // namespace weir
