#pragma once
// The node as the sources of conditions see it. It does not change, and any thread may use a copy.
#include "actors/health/support/options.hpp"
#include "actors/support/domain.hpp"

namespace weir {
class piece_shelf;
}

namespace weir::health {

class refused_configs;

struct health_node {
  domain env;
  health_options options;
  std::weak_ptr<piece_shelf> shelf;
  unix_ms started;
  std::shared_ptr<refused_configs> configs;

  snapshot newest() const { return env.look(); }
};

} // namespace weir::health
