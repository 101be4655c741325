#pragma once
// The one rule of evidence: whether other copies can stand in for one that is given up. A sound copy is confirmed by a
// retrieval check that ended in the last two hours, and began after the last failure of any holder of its piece. For a
// CAR that is generated from its source, a deal that was asked to be sealed only counts without a check, since it
// passes none. A vault's copy is confirmed in the same way, by reading its file back while the vault is attached. All
// that evidence is in the records, so a restart or a new leader has it.
#include "actors/model/grade/copy_grade.hpp"
#include "actors/support/domain.hpp"

#include <set>

namespace weir {

inline constexpr epoch_delta max_confirmation_age = epochs_per_day / 12;

inline constexpr const char* needs_attached_vault =
    "It needs an intact file in a vault that is attached, and on another disk.";
inline constexpr const char* needs_two_vaults =
    "Data that is not of a backup needs two attached vaults on other disks, or `--copies 1`.";

struct copy_need {
  std::uint32_t copies = 1;                  ///< at distinct providers
  std::function<bool(const deal&)> admits{}; ///< null admits every deal of the piece
  copy_stage from = copy_stage::active;
  bool allows_same_disk = false; ///< for a release that leaves the data on as many disks as before
};

/// The evidence for one release, which may rely on several pieces.
struct confirmation {
  /// Enough copies lack at most a new check. They are confirmed if `to_check` is empty too.
  bool has_enough = true;
  std::set<cid> to_check{};
  std::vector<deal> sound{};       ///< the copies that lack at most a new check
  std::vector<deal> unconfirmed{}; ///< those of them that do lack it

  /// Adds another piece that the release relies on, without its deals.
  void add(confirmation other);
};

/// Whether the node's epoch is the present one, so that it can tell the age of a check. It is not after a sleep, or
/// while the chain is out of reach.
bool knows_present_epoch(const domain& env);

/// Whether the records of copies are evidence now. Those of deals need a current view of the chain.
bool has_current_copies(const domain& env, const records::reader& state);

result<confirmation> confirmed_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                      const copy_need& need);

} // namespace weir
