#pragma once
// Nothing of FFS grows for ever: final jobs and lines of logs go when there are
// newer ones in their place, or when they are old.
//
// in:  ticks (looks once a day of the chain)
// out: jobs that are final and not among the newest of their CID, or older
//      than the operator keeps them, with what they unfroze; lines of a CID's
//      log that are not among its newest. Never a job that is not final, the
//      newest of a CID that is kept, or the one that a CID's state comes from.
//      Of a CID that was removed everything goes once its last job is old
// Survives a restart: what is too much is seen in the records.
#include "actors/model/ffs/options.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"

#include <caf/typed_actor.hpp>

#include <algorithm>
#include <deque>
#include <string>
#include <vector>

namespace weir::ffs {

history_actor spawn_history(caf::actor_system& system, domain d, history_options options = {});

/// Those of the jobs that are final and named by nothing.
result<transaction_builder> prune_jobs(const records::reader& state, const std::vector<records::ffs_job_key>& which);
/// Lines have no index and nobody changes them: they go as they are.
transaction_builder prune_lines(const std::vector<records::ffs_log_key>& which);

/// Walks the keys of a table in slices; of each CID it keeps the newest in mind, and names what is too much.
template <class Key>
class newest_kept {
public:
  explicit newest_kept(std::size_t keep) : keep_{keep} {}

  /// Keys come in their order. `is_old`: of one that is not the newest any more. `is_over`: nothing of the CID of
  /// this one, its newest, needs to stay.
  template <class IsOld, class IsOver>
  void take(Key key, IsOld is_old, IsOver is_over) {
    bool same = !window_.empty() && std::get<0>(window_.back()) == std::get<0>(key)
                && std::get<1>(window_.back()) == std::get<1>(key);
    if (!same)
      end(is_over);
    else if (is_old(window_.back()))
      drop_back();
    window_.push_back(std::move(key));
    while (keep_ != 0 && window_.size() > keep_) {
      too_much_.push_back(std::move(window_.front()));
      window_.pop_front();
    }
  }
  /// Behind the last key of a CID.
  template <class IsOver>
  void end(IsOver is_over) {
    if (!window_.empty() && is_over(window_.back()))
      too_much_.insert(too_much_.end(), window_.begin(), window_.end());
    window_.clear();
  }
  const std::vector<Key>& too_much() const { return too_much_; }
  /// Some of them, in their order.
  std::vector<Key> let_go(std::size_t most) {
    auto last = too_much_.begin() + static_cast<std::ptrdiff_t>(std::min(most, too_much_.size()));
    std::vector<Key> out(too_much_.begin(), last);
    too_much_.erase(too_much_.begin(), last);
    return out;
  }

private:
  void drop_back() {
    too_much_.push_back(std::move(window_.back()));
    window_.pop_back();
  }
  std::size_t keep_;
  std::deque<Key> window_;
  std::vector<Key> too_much_;
};

} // namespace weir::ffs
