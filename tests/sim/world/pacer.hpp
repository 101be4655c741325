#pragma once
// Moves the clock and the chain whenever no thread can run. While work is in progress, the clock goes from one timer to
// the next. After that it skips, and each skip is longer than the last. Periodic timers then fire once, and late.
#include "tests/sim/world/filecoin_network.hpp"

#include <map>

namespace weir::sim {

class pacer {
public:
  explicit pacer(filecoin_network& network);

  /// The next skip is one epoch again.
  void note_activity() { last_activity_ = now(); }
  /// Called before each skip, when the node has come to rest.
  std::function<void()> at_rest = [] {};

private:
  void advance();

  filecoin_network& network_;
  std::map<std::string, duration> last_writes_; ///< by the port and the path
  duration last_activity_{0}, last_request_{0};
};

} // namespace weir::sim
