#pragma once
// Makes sure that providers can get a piece before deals are made for it: its file is here and intact, and enough
// members of a cluster hold it. Restores run outside the passes, and mark the piece's targets when they end.
#include "actors/filecoin/deals/maker/car_admitter.hpp"
#include "actors/filecoin/deals/maker/paid_restores.hpp"
#include "actors/filecoin/deals/maker/piece_reshaper.hpp"

namespace weir {

class piece_preparer {
public:
  piece_preparer(service& frame, const deal_policy& policy, std::shared_ptr<piece_shelf> shelf,
                 plan_scheduler& scheduler, car_admitter& admitter, piece_reshaper& reshaper, paid_restores& paid)
      : service_{frame}, policy_{policy}, shelf_{std::move(shelf)},
        scheduler_{scheduler}, admitter_{admitter}, reshaper_{reshaper}, paid_{paid} {}

  /// Ends the plan if providers cannot download the piece yet, or if its contents move to another piece. No pass waits
  /// for a restore or for other members, so another plan of the target may be running when those fail.
  task<early_outcome> prepare(target_plan& p);
  /// Acts on a deal whose provider received wrong bytes, or whose download failed. If known damage explains that, the
  /// provider is forgiven. Otherwise wrong bytes have the file verified before the next provider downloads it.
  void review_failed_download(const deal& x);

  /// Does nothing while the piece is being restored, or if it was just refused room and its deals cannot be paid.
  void begin_restore(const target_plan& p);
  /// Marks the piece's targets, or postpones `key` after a failure. A fetch that only paid deals get has `key` checked.
  void end_restore(const promise_key& key, const status& outcome);
  /// Whether the piece is being restored, or copied to other members.
  bool is_restoring(const cid& id) const { return restoring_.contains(id); }
  void reset_restore_backoff(const cid& id) { unrestorable_since_.erase(id); }
  /// Has an offloaded piece restored by its next plan, because a warm provider could not pull it.
  void note_failed_pull(const cid& id) { failed_pulls_.insert(id); }

private:
  bool can_be_pulled(const target_plan& p);
  result<bool> needs_local_file(const deal& x) const;
  task<nothing> restore(promise_key key, deal_urgency urgency);
  task<nothing> await_member_copies(promise_key key);

  service& service_;
  const deal_policy& policy_;
  std::shared_ptr<piece_shelf> shelf_;
  plan_scheduler& scheduler_;
  car_admitter& admitter_;
  piece_reshaper& reshaper_;
  paid_restores& paid_;
  std::set<cid> restoring_;
  std::set<cid> failed_pulls_;              ///< offloaded pieces that must be restored for a waiting warm copy
  std::map<cid, epoch> unrestorable_since_; ///< the first of the current series of failed downloads
  std::set<deal_uuid> reviewed_;            ///< deals whose report of wrong bytes has been handled
};

} // namespace weir
