#pragma once
// Counts the copies from which a recovery could read a content, however many it ought to have. Every function blocks.
#include "actors/model/grade/copy_grade.hpp"
#include "storage/records/reader.hpp"

#include <map>

namespace weir::recovery {

/// Whether the provider has the copy and returns it. One with a notice does until its end. `read_due` is that of
/// `chain_evidence`, or no_epoch.
bool is_readable_copy(const deal& d, copy_stage from, epoch read_due);

struct copy_count {
  std::uint32_t readable = 0; ///< the providers, for the part that has the fewest
  bool had_copy = false;      ///< every part has had one that reached the stage
  bool has_trouble = false;   ///< a deal has failed or is in doubt, or its piece cannot get one
  bool is_blocked = false;    ///< a problem, such as funds or providers, keeps a piece from its copies
  std::uint32_t kept =
      0; ///< the providers whose copy has reached the stage and is not being replaced, even if it fails
  std::uint32_t ever = 0; ///< the providers whose copy has ever reached the stage
};

/// Says what becomes of the `missing` of the `wanted` copies, such as "being replaced". A copy that fails is only
/// "unavailable" until it is written off.
const char* state_of_missing_copies(const copy_count& count, std::uint32_t missing, std::uint32_t wanted);

/// Reads the deals of each piece once. `state` must outlive it.
class copy_counter {
public:
  copy_counter(const records::reader& state, copy_stage from, epoch read_due)
      : state_{state}, from_{from}, read_due_{read_due} {}

  result<copy_count> of_piece(const cid& id);
  /// A content that is being moved counts in the better of its two places.
  result<copy_count> of_content(const content_id& id);

private:
  const records::reader& state_;
  copy_stage from_;
  epoch read_due_;
  std::map<cid, copy_count> pieces_;
};

} // namespace weir::recovery
