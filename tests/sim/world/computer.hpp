#pragma once
// The user's computer. It runs `weir node` and the other commands of the program, inside this process.
#include "adapters/json/value.hpp"
#include "tests/sim/system/threads.hpp"

#include <filesystem>

namespace weir::sim {

using command_line = std::vector<std::string>;

struct command_outcome {
  int status = 0;
  std::string output, errors;
};

class computer {
public:
  /// `home` becomes the user's home folder.
  explicit computer(const std::filesystem::path& home);

  machine hardware;
  std::filesystem::path data_folder() const { return std::filesystem::path{hardware.disk_folder} / "weir"; }

  command_outcome run(const command_line& words);
  /// The run fails unless the command succeeds.
  std::string must_run(const command_line& words);
  /// A request to /api/v1/PATH, with the operator's token unless one is given.
  result<std::string> request(const std::string& verb, const std::string& path, const std::string& body = {},
                              const std::string& token = {});
  /// The run fails unless the node answers.
  json::value get(const std::string& path);
  /// The items of all pages. `path` ends with `?` or `&`.
  std::vector<json::value> list(const std::string& path);

  bool is_running() const { return node_ != nullptr; }
  void start_node();
  void stop_node();
  /// As SIGKILL does: the node sends nothing more, and its folder stays as it is at this step.
  void kill_node();
  /// Deletes the node's folder and its configuration.
  void lose_disk();

private:
  void run_here(const std::function<void()>& what);

  std::filesystem::path home_;
  thread* node_ = nullptr;
  std::optional<command_outcome> node_outcome_;
  std::string api_url_, token_;
};

} // namespace weir::sim
