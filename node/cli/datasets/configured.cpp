// The option --config of the commands for data sets, which reads [connection] as Singularity's client does.
#include "node/cli/datasets/commands.hpp"
#include "node/config/options.hpp"
#include "storage/support/text_file.hpp"

namespace weir::cli {

result<std::map<std::string, std::string>> read_configuration(context& c) {
  if (!c.given().has("config"))
    return std::map<std::string, std::string>{};
  WEIR_TRY(const auto text, read_user_file(c.given().get("config")));
  return parse_config(text);
}

std::vector<command> with_configuration(const std::string& service, std::vector<command> commands) {
  for (auto& each : commands) {
    each.options.push_back(
        {"config", "FILE", "find the node at `" + service + "` of [connection] in this file", false, {}, not_sent});
    each.run = [key = "connection." + service, run = std::move(each.run)](context& c) -> result<int> {
      WEIR_TRY(const auto values, read_configuration(c));
      if (const auto found = values.find(key); found != values.end())
        c.given().options.try_emplace("api", std::vector{found->second});
      else if (c.given().has("config") && !c.given().has("api"))
        return fail(errc::usage, "The configuration does not set " + key + ". Set it, or pass --api.");
      return run(c);
    };
  }
  return commands;
}

} // namespace weir::cli
