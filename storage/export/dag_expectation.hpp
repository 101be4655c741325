#pragma once
// Lets a walk over a whole DAG announce itself to a source whose blocks are far away.
#include "storage/ipld/block_io.hpp"

namespace weir {

/// A second base class for a `block_source` that uses the hint or passes it on.
class dag_expectation {
public:
  virtual ~dag_expectation() = default;
  /// The root and all blocks below it are read next, depth first.
  virtual void expect_dag(const cid& root) = 0;
};

/// Does nothing if the source is not a `dag_expectation`.
inline void announce_dag(block_source& source, const cid& root) {
  if (auto* listener = dynamic_cast<dag_expectation*>(&source))
    listener->expect_dag(root);
}

} // namespace weir
