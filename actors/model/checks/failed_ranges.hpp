#pragma once
// The ranges that a provider has failed to return. Random ranges would miss the damage of a provider that has lost a
// part of a piece, so the deal stores these, and each retrieval check begins with them.
#include "actors/model/grade/copy_grade.hpp"
#include "actors/support/committer.hpp"

#include <optional>

namespace weir {

/// For each deal. Further ranges are not stored until one of these has been returned.
inline constexpr std::size_t max_failed_ranges = 32;

/// Returns false if the deal has the range already, or has too many.
bool add_failed_range(deal& d, const checked_range& range);

/// Whether a read has failed, and no check has followed yet.
inline bool has_unchecked_failure(const deal& d) {
  const auto graded = grade(d);
  return graded.has(doubt::failed_range) && !graded.has(doubt::failed_check);
}

/// The ranges of the copy's next check: those that have failed, and then those of `drawn`.
std::vector<checked_range> ranges_to_check(const deal& d, std::span<const checked_range> drawn);

/// The range that the fields of a `retrieval.failed` name, if any.
std::optional<checked_range> failed_range_in(const records::reader& state, const cid& piece_id,
                                             const records::facts& fields);

/// Whether the range counts in the file of a compressed piece. Blocks and windows count in its plain CAR.
inline bool is_file_range(const checked_range& range, bool is_compressed) {
  return is_compressed && range.block.empty() && !range.car_head && !range.car_window;
}

/// Stores that range in the provider's deals of the piece, and counts the failure in `from`, which the caller writes.
/// The check that follows decides whether the copy is failing.
status record_failed_read(const records::reader& state, provider& from, const cid& piece_id,
                          const records::facts& fields, transaction_builder& t);

} // namespace weir
