#pragma once
// Gives room on the disk to the pieces that are to be fetched, and deletes the partial downloads that hold too much.
//
// Pieces for repairs and renewals wait in the order of their deadlines. They take at most half of the room, but at
// least the reserve, and their files count until the new copies are checked. Other restores do not wait behind them.
// A piece whose deals may be blocked would keep its file, so it leaves that room to those that can be paid.
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/local_store/store_parts.hpp"

namespace weir::local_store {

class fetch_queue {
public:
  explicit fetch_queue(const store_parts& parts) : parts_{parts} {}

  /// Notes why the piece is wanted. Call it for each request, also for one that joins a restore.
  status want(const restore_piece& request);
  /// Ends when the piece may be fetched. errc::disk_full if no room will come. Unless the piece is wanted for deals, it
  /// fails with the error of disk_wait.hpp after ten minutes.
  task<nothing> acquire(const piece& p);
  /// Returns the room. A failed download stays for the next attempt if `may_resume` is set.
  void release(const cid& id, bool may_resume);
  /// Call it after `release` when the restore has ended.
  void forget(const cid& id) { wanted_.erase(id); }
  /// Looks for room again.
  void wake();
  /// Deletes the partial downloads that no restore is writing, except a few recent ones.
  void prune_downloads() const;

private:
  struct wanted_piece {
    std::optional<deal_urgency> for_deals{};
    std::optional<disk_use> otherwise{};
    piece what{};
    std::optional<task_promise<nothing>> waiter{};
    unix_ms since{};
    std::shared_ptr<disk_room> room{};
    bool is_upkeep = false; ///< `room` counts towards the share of repairs and renewals
  };
  struct upkeep_survey {
    disk_outlook outlook;
    std::map<cid, std::uint64_t> payable; ///< see `read_payable_fetches`
  };
  using outcomes = std::vector<std::pair<task_promise<nothing>, result<nothing>>>;

  disk_account& disk() const { return parts_.shelf->ledger().disk(); }
  task<nothing> grant_while_due();
  void grant_upkeep(const upkeep_survey& found, std::uint64_t fetching, outcomes& ended);
  void grant_others(outcomes& ended);
  status reserve(wanted_piece& next, disk_use use);
  bool remove_downloads(const std::function<bool(const cid&)>& keeps) const;

  const store_parts& parts_;
  std::map<cid, wanted_piece> wanted_;
  bool is_due_ = false, is_granting_ = false;
};

} // namespace weir::local_store
