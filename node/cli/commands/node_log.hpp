#pragma once
#include <string>

namespace weir::cli {

/// Sends the log to standard error, without secrets or control characters. `level` is one of --log-level's.
void log_to_stderr(const std::string& level);

} // namespace weir::cli
