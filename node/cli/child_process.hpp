#pragma once
// Runs `weir node` or `weir devnet` as a child, which ends with this object or this process.
#include "adapters/json/value.hpp"
#include "storage/support/file.hpp"

#include <atomic>
#include <vector>

namespace weir::cli {

class child_process {
public:
  child_process() = default;
  child_process(const child_process&) = delete;
  child_process& operator=(const child_process&) = delete;
  ~child_process() { kill(); }

  /// Waits until the child listens, and returns its addresses. Its standard error goes to the file `log`.
  result<json::value> start(std::vector<std::string> arguments, const std::filesystem::path& log);
  /// Sends SIGKILL and waits for the exit. Thread-safe.
  void kill();

private:
  std::atomic<pid_t> pid_ = 0;
  file_descriptor output_;
};

} // namespace weir::cli
