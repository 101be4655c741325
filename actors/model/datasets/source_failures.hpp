#pragma once
// Records that the source of a CAR no longer gives it. A source counts as a copy only until then.
#include "actors/support/committer.hpp"

namespace weir::datasets {

/// Exists from a failed read of the source until one succeeds. Key: piece.
struct source_failure {
  static constexpr std::uint32_t version = 1;
  cid piece;
  weir::problem problem;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("problem", s.problem);
  }
};

/// Whether the CAR has a source, and the last read of that source did not fail.
result<bool> has_working_source(const records::reader& state, const cid& piece_id);

/// Whether the last attempt to replace the CAR's damaged local file from its source failed.
bool is_damaged_for_good(const records::reader& state, const cid& piece_id);

/// The problem of a data set's CAR that is lost because one of its files has changed or is gone. It has the code
/// errc::changed, and names the file and the command that gives it up. None if the source has not failed in that way.
result<problem> loss_by_source(const records::reader& state, const content_id& car, const cid& piece_id);

/// Records the outcome of producing the CAR from its source. Errors that say nothing about the source change nothing.
result<transaction_builder> record_source_read(const records::reader& state, const cid& piece_id,
                                               const status& outcome);

} // namespace weir::datasets

template <>
struct weir::records::table_of<weir::datasets::source_failure> {
  static constexpr table_id id = table_id::source_failures;
  using key_type = cid;
  static key_type key(const datasets::source_failure& r) { return r.piece; }
  static std::string encoded_key(const datasets::source_failure& r) { return encode_key(r.piece); }
};
