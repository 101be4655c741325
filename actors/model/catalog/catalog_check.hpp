#pragma once
// What the node found when it read a piece as a recovery would. The catalog does not hold these records.
#include "storage/records/reader.hpp"
#include "storage/records/tables.hpp"

namespace weir {

/// Of one of the node's own parts that cannot be read back, or of a *foreign* piece: one that the node's addresses pay
/// for, but that it has no record of. Key: piece.
struct catalog_check {
  static constexpr std::uint32_t version = 5; ///< as `piece`, because both hold a `catalog_part`
  weir::cid piece;
  bool is_foreign = false;
  epoch since = no_epoch;      ///< when it first failed, or was found
  weir::problem problem{};     ///< of an own part
  bool is_written_off = false; ///< the own part is written again
  catalog_part part{};         ///< of a foreign piece
  bool is_plain = false;       ///< the foreign piece holds no names

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("isForeign", s.is_foreign);
    v("since", s.since);
    v("problem", s.problem);
    v("isWrittenOff", s.is_written_off);
    v("part", s.part);
    v("isPlain", s.is_plain);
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
