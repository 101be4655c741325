#pragma once
// Merges the passes over a large piece that changes of its single contents cause.
//
// A pass reads every content of the piece, so one pass for each of n changes costs n * n. The pass is instead delayed
// in proportion to the number of contents, and serves all changes that arrive meanwhile. Nothing survives a restart:
// the actors that use this pass over their pieces when they start.
#include "actors/support/domain.hpp"
#include "actors/support/timer.hpp"

#include <set>

namespace weir {

class piece_throttle {
public:
  /// Smaller pieces get their pass at once.
  static constexpr std::uint32_t min_contents = 128;
  static constexpr std::chrono::milliseconds max_delay{30'000};

  /// Calls `pass` now or later in the turn of `self`, whose state must hold this object. Does nothing if a pass over
  /// the piece is already waiting.
  void request(caf::scheduled_actor* self, const domain& d, const cid& id, std::function<void()> pass) {
    if (waiting_.contains(id))
      return;
    const auto found = d.look()->get<piece>(id);
    std::size_t contents = found ? found->value.contents : 0;
    if (contents < min_contents) { // the record does not count those that are being repacked
      const auto keys = d.look()->keys<records::piece_contents>(id);
      if (!keys) // the pass reads them again
        return pass();
      contents = keys->size();
    }
    if (contents < min_contents)
      return pass();
    waiting_.insert(id);
    const std::chrono::milliseconds delay(contents / 4);
    run_after(self, d.commits.timer, std::min(delay, max_delay), [this, id, pass = std::move(pass)] {
      waiting_.erase(id);
      pass();
    });
  }

private:
  std::set<cid> waiting_;
};

} // namespace weir
