#pragma once
// The repair rule: wanted bytes with too few readable, lasting copies are placed again, from any source that has them.
// The planners, the search for duplicates, the salvage and `weir sync` all ask here. These are pure functions.
//
// A failed check counts only for the time in which another provider answered, so an outage of this node changes no
// answer.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/wanted_contents.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <set>
#include <span>

namespace weir::repair {

/// The most that a gap between two observations counts, so that a node that was off does not take it for a wait.
inline constexpr epoch_delta max_counted_gap = 3 * epochs_per_day;

/// Whether the deal counts towards its target, so that no other one is bought in its place.
bool is_lasting(const deal& d, epoch_delta renew_before, epoch now);

/// What the deals of a piece are worth.
struct copy_census {
  std::uint32_t readable = 0;            ///< providers with an active, lasting, paid copy that is not failing
  bool is_unpaid = false;                ///< a copy will end for lack of money
  bool is_stuck = false;                 ///< a failing copy is not replaced: it is exempt, or replacements have stopped
  std::uint32_t max_needed = UINT32_MAX; ///< see `needed_copies`

  bool ends_unpaid() const { return is_unpaid && readable == 0; }
};
copy_census count_copies(std::span<const deal> deals, epoch now);

/// Whether the last two rounds of replacements have bought only copies that could not be read back.
bool are_replacements_futile(std::span<const deal> deals);

/// Whether each copy of the piece has ended, or has failed its retrieval checks for seven days.
result<bool> has_no_source(const records::reader& state, const cid& piece_id);

/// Whether a part of a content can be read neither from its piece's file nor from a provider. The pieces in `built` are
/// about to be recorded as local.
result<bool> is_out_of_reach(const records::reader& state, const content_places& places,
                             const std::set<cid>& built = {});

/// Whether the content has failed without its bytes, or with some of them damaged.
bool has_failed_without_bytes(const content& c);

} // namespace weir::repair
