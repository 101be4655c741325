#pragma once
// What the filler of a vault does next, as a pure function of a survey, the filler's memory and the time.
#include "actors/vaults/piece_survey.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace weir::vaults {

/// A file that the release gate lets go.
struct expired_file {
  std::string path;
  std::uint64_t size = 0;
  std::optional<stored_piece> record{}; ///< unset for a part of the catalog
};

/// The vault's newest chain of parts.
struct catalog_position {
  bool is_recorded = false; ///< it is whole, of this history, and the one that the vault's record names
  revision through{};
  std::uint64_t size = 0;
  bool has_changes = false; ///< the node has made one that counts since
};

/// A vault, and the records at one revision.
struct vault_survey : piece_survey {
  vault record{};
  problem read_only{};   ///< why nothing may be written
  std::string refusal{}; ///< of the bucket to return the mark or the catalog
  place_state place{};
  catalog_position catalog{};
  std::vector<expired_file> expired{};
  std::optional<epoch> packing_since{}; ///< when the first of the buckets that are being packed was closed
  bool is_needed = false;               ///< see `needs_vault`
  bool is_repacking = false;            ///< contents are leaving a piece; only looked for during a prune
  bool knows_time = false;              ///< see `trusted_time`
};

/// What the filler remembers between surveys. A restart loses nothing but its pauses.
struct fill_schedule {
  revision wanted{};                    ///< the next part must have this revision
  unix_ms part_tried{};                 ///< when a part was last written or deferred
  unix_ms unnamed_since{1};             ///< of the first piece that no part has followed; 0 without one
  unix_ms waiting_since{};              ///< of a part that waits for a packing or a run; 0 if none does
  unix_ms progressed{};                 ///< when a file was last written or deleted, or a request arrived
  std::vector<unix_ms> parts{};         ///< the times of the last `max_parts_in_hour`
  std::uint64_t synced = 0, pruned = 0; ///< the requests that have had their part
  bool is_part_deferred = false;        ///< in this pass
  std::set<cid> suspects{};
  std::map<cid, problem> uncopied{};
  std::map<std::string, problem> undeleted{}; ///< by path
  std::set<cid> uncarried{};
  problem unwritten_part{};
  std::map<cid, std::string> unread{}; ///< why the bucket has refused to return these files
  bool retries_unread = false;
};

inline constexpr std::size_t max_parts_in_hour = 12;
/// Changes that end no run and no bucket wait this long for a part.
inline constexpr std::chrono::milliseconds part_interval = std::chrono::minutes{15};
inline constexpr std::chrono::milliseconds scrub_interval = std::chrono::days{1};

/// In the order of their precedence.
enum class step_kind : std::uint8_t {
  check_suspects,
  free,
  fill,
  write_part,
  carry,
  resample, ///< some of the files that the bucket has refused to return
  end_sync,
  end_prune,
  check, ///< a requested check, which ends with a step that has no files
  scrub,
  wait, ///< for something that may end without an event
  rest,
};

struct fill_step {
  step_kind kind = step_kind::rest;
  std::vector<surveyed_file> files{}; ///< to check
  std::vector<expired_file> expired{};
  std::vector<piece> pieces{}; ///< to write
  std::vector<cid> carried{};
  bool is_forced = false; ///< the part is written even if it loses a run
  bool is_base = false;
  bool reads_ranges = false; ///< a file is read whole only if its range is wrong
};

/// A clock that was set back must not delay the work.
bool has_passed(unix_ms since, unix_ms now, std::chrono::milliseconds time);

bool is_scrub_due(const vault& record, unix_ms now);

/// The survey must have no corrections left.
fill_step next_step(const vault_survey& found, const fill_schedule& schedule, unix_ms now);

/// The missing pieces for which the vault has no room, besides that for its catalog and for one repacking.
std::set<cid> pieces_without_room(const vault_survey& found);

/// Why the vault cannot be kept complete, if it cannot.
problem problem_of(const vault_survey& found, const fill_schedule& schedule);

} // namespace weir::vaults
