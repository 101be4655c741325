#pragma once
// The checks of `weir doctor` for warm storage.
#include "node/operations/core/context.hpp"
#include "node/operations/node/setup_checks.hpp"

namespace weir::api {

struct warm_findings {
  bool is_default = false;         ///< the node's storage is warm
  std::vector<setup_check> checks; ///< none unless the node uses warm storage
};

task<warm_findings> check_warm_storage(context c);

/// Marks the problems that only market deals have as skipped.
void skip_market_problems(std::vector<setup_check>& checks);

} // namespace weir::api
