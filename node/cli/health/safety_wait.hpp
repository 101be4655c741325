#pragma once
// `weir status NAME --wait`.
#include "node/cli/support/resolved_name.hpp"

namespace weir::cli {

/// "2 safe, 1 in progress"
std::string verdict_counts(const json::value& summary);

/// Waits for a running backup, and then until what the name had at that time is safe. Returns "safe", the verdict
/// that waiting cannot improve, or "failed" if the backup's newest run has failed.
result<std::string> await_safety(context& c, const std::string& name);

} // namespace weir::cli
