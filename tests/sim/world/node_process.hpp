#pragma once
// Replaces the parts of the program that belong to a real process: its signals, its log, its terminal, and its Cap'n
// Proto listener.
#include "tests/sim/system/threads.hpp"

#include <memory>
#include <string>

namespace weir::records {
class record_store;
}

namespace weir::sim {

struct node_process {
  bool is_ready = false; ///< `weir node` has started, and waits for a signal. The object is woken when this changes.
  std::string typed_words;
  std::weak_ptr<const records::record_store> records; ///< the simulator only reads them

  /// As SIGTERM does.
  duration online_since{0}; ///< the end of the last fault that may have cut the node off, or else its start

  void request_stop();
};

node_process& the_process();

/// The log becomes part of the trace.
void trace_the_log();

} // namespace weir::sim
