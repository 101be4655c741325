#pragma once
// Decides whether a copy counts. A grade is a stage and a set of doubts, and each caller names the doubts that it
// tolerates, so a new kind of evidence counts everywhere by default. Only this function reads a deal's evidence:
// tests/lint/copy_evidence.py lists the files that write or show it.
#include "messages/types/records.hpp"

#include <span>

namespace weir {

/// A copy is `activated` once it is sealed, or a warm one is final on chain. It is `active` once that is proven.
enum class copy_stage : std::uint8_t { ended, intended, proposed, published, activated, active };

/// A set of reasons not to rely on a copy.
enum class doubt : std::uint32_t {
  none = 0,
  written_off = 1U << 0U,     ///< the node has decided to replace it
  failed_check = 1U << 1U,    ///< its last retrieval check has failed
  failed_again = 1U << 2U,    ///< so has an earlier one, while other providers answered
  unreadable = 1U << 3U,      ///< that has gone on for `unreadable_after`
  wrong_bytes = 1U << 4U,     ///< the last check got other bytes
  failed_range = 1U << 5U,    ///< a read has failed, and the provider has not returned that range since
  faulty = 1U << 6U,          ///< a proof is missing, or the piece is being removed
  shared_operator = 1U << 7U, ///< a better copy has the same operator
  unpaid = 1U << 8U,          ///< the rent is not paid
  terminated = 1U << 9U,      ///< its data set has an end
  unchecked = 1U << 10U,      ///< it has had no retrieval check
  old_check = 1U << 11U,      ///< the last one is older than `max_check_age`
  unread = 1U << 12U,         ///< the node has read no recent proof: see proof_age.hpp
  expired = 1U << 13U,        ///< its end has passed, which its state does not show yet
  missing = 1U << 14U,        ///< it has left the chain, which is not final yet
  away = 1U << 15U,           ///< its vault is not attached
  same_disk = 1U << 16U,      ///< its vault is on the file system of the node's data, or of a backup's source

  any_check_failure = failed_check | failed_again | unreadable | wrong_bytes,
  no_recent_check = unchecked | old_check,
  of_vault_place = away | same_disk,
};

constexpr doubt operator|(doubt a, doubt b) {
  return static_cast<doubt>(static_cast<unsigned>(a) | static_cast<unsigned>(b));
}

/// A copy that has failed its checks for this long is no source.
inline constexpr epoch_delta unreadable_after = 7 * epochs_per_day;
/// Twice the interval of retrieval checks.
inline constexpr epoch_delta max_check_age = 14 * epochs_per_day;

struct copy_grade {
  copy_stage stage = copy_stage::ended;
  doubt doubts = doubt::none;

  bool has(doubt any_of) const { return (static_cast<unsigned>(doubts) & static_cast<unsigned>(any_of)) != 0; }
  /// Whether the copy has reached the stage, and has no other doubts than those.
  bool counts(copy_stage from, doubt tolerated) const { return stage >= from && (doubts | tolerated) == tolerated; }
  /// Whether the copy has reached the stage, and is not being replaced. For the code that buys, renews or pays for
  /// copies: there a doubt counts only once it has led to a write-off.
  bool is_kept(copy_stage from = copy_stage::intended) const { return stage >= from && !has(doubt::written_off); }
};

/// Whether this is no record, but a vault's file in the form of a deal: see piece_copies.hpp.
bool is_vault_copy(const deal& d);
inline constexpr std::string_view vault_copy_prefix = "vault/"; ///< of its UUID

/// How many of these copies data needs whose terms want that many.
std::uint32_t needed_copies(std::span<const deal> copies, std::uint32_t wanted);

/// Without `now`, no doubt comes from age alone: `old_check`, `unread` and `expired`.
copy_grade grade(const deal& d, epoch now = no_epoch);

/// The number of providers with an active copy that has no other doubts than those.
std::uint32_t count_holders(std::span<const deal> deals, epoch now, doubt tolerated);

} // namespace weir
