// version, completion, debug: what needs no node.
#include "adapters/json/build.hpp"
#include "node/cli/completion.hpp"
#include "node/cli/support/shared.hpp"
#include "node/support/source_commit.hpp"
#include "node/support/version.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cli {

namespace {

int version_command(context& c) {
  const std::string number{version()};
  const std::string commit{source_commit()};
  if (c.json()) {
    c.object(json::object({{"version", number}, {"commit", commit}}));
  } else {
    c.line("weir " + number);
    c.line("commit " + commit);
  }
  return 0;
}

result<int> completion(context& c) {
  WEIR_TRY(auto text, completion_script(c.argument(0), commands()));
  c.json() ? c.object(one_member("script", text)) : void(c.out() << text);
  return 0;
}

int crash_points(context& c) {
  for (auto name : crash_point_names())
    c.json() ? c.object(one_member("name", std::string{name})) : c.line(std::string{name});
  return 0;
}

} // namespace

std::vector<command> shell_commands() {
  return {
      {"completion bash|zsh|fish", "Print a shell completion script.", "bash > /etc/bash_completion.d/weir",
       completion},
      {"version", "Print the version and the commit.", "", version_command},
      {"debug crash-points", "List the named points at which a test can kill the node.", "", crash_points},
  };
}

} // namespace weir::cli
