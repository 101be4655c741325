#pragma once
// The dates of a healthy warm copy that keep advancing. They have small records of their own, so that the history does
// not grow by all deals in each period. A reader puts them into the deal, so a deal that is written again stores them.
#include "storage/records/reader.hpp"

namespace weir::records {

/// The last proof of a warm data set. Key: set.
struct set_proof {
  static constexpr std::uint32_t version = 1;
  std::string set;
  epoch proven_at = no_epoch; ///< end of the last proven period

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("set", s.set);
    v("provenAt", s.proven_at);
  }
};

/// The last retrieval check that a warm copy has passed with no other change. Key: data set, piece id.
struct passed_check {
  static constexpr std::uint32_t version = 2;
  std::uint64_t data_set = 0, piece_id = 0;
  epoch at = no_epoch;
  epoch ended_at = no_epoch;         ///< see `deal::check_ended_at`
  std::uint64_t failures_before = 0; ///< see `deal::failures_before_check`

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("dataSet", s.data_set);
    v("pieceId", s.piece_id);
    v("at", s.at);
    v("endedAt", s.ended_at, 2);
    v("failuresBefore", s.failures_before, 2);
  }
};

template <>
struct table_of<set_proof> {
  static constexpr table_id id = table_id::set_proofs;
  using key_type = std::string;
  static key_type key(const set_proof& r) { return r.set; }
  static std::string encoded_key(const set_proof& r) { return encode_key(key(r)); }
};

template <>
struct table_of<passed_check> {
  static constexpr table_id id = table_id::passed_checks;
  using key_type = std::tuple<std::uint64_t, std::uint64_t>;
  static key_type key(const passed_check& r) { return {r.data_set, r.piece_id}; }
  static std::string encoded_key(const passed_check& r) { return encode_key(key(r)); }
};

/// Whether the deal's `proven_at` is that of its set.
inline bool follows_set_proof(const deal& d) {
  return d.is_warm() && d.state == deal_state::active && d.warm.proven_at != no_epoch && d.faulty_since == no_epoch;
}

/// Whether the deal's `checked_at` is that of its `passed_check`, if that is later.
inline bool follows_passed_check(const deal& d) {
  return d.is_warm() && d.state == deal_state::active && d.checked_at != no_epoch && !d.check_problem.any();
}

} // namespace weir::records
