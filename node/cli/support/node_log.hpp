#pragma once
#include <string>
#include <thread>

namespace weir::cli {

/// Sends the log to standard error, without secrets or control characters. `level` is one of --log-level's.
void log_to_stderr(const std::string& level);
/// Logs the stalls of event loops, until the returned thread is destroyed. Call it after `hold_signals`.
[[nodiscard]] std::jthread log_stalls();

} // namespace weir::cli
