#include "node/cli/recovery/alert_setup.hpp"

#include "messages/types/text.hpp"
#include "node/cli/setup/config_text.hpp"
#include "storage/support/text_file.hpp"

#include <istream>
#include <ostream>
#include <string>
#include <vector>

namespace weir::cli {

namespace {

/// Returns whether the setting was added. An empty line, `none` and the end of the input skip it.
bool ask_for_alert_url(context& c, std::istream& terminal, const std::filesystem::path& config, const std::string& name,
                       const char* question) {
  for (std::string line; terminal.good();) {
    c.err() << question << " [none]\n> " << std::flush;
    std::getline(terminal, line);
    const std::string url{trim_spaces(line)};
    if (!terminal || url.empty() || url == "none")
      return false;
    if (const auto valid = try_setting(name, url); !valid) {
      c.note(valid.error().message);
      continue;
    }
    const auto added = add_to_config_file(config, {{name, url}});
    if (!added)
      c.note("warning: `" + name + "` was not saved. " + added.error().message);
    return added.ok();
  }
  return false;
}

} // namespace

void set_up_alerts(context& c, const std::filesystem::path& config, const std::map<std::string, std::string>& recovered,
                   std::istream* terminal) {
  const auto text = config.empty() ? std::string{} : read_user_file(config.string()).value_or("");
  const auto options = options_in(text).value_or({});
  std::vector<std::string> missing;
  const auto offer = [&](const std::string& name, const std::string& value, const char* question) {
    if (value.empty() && !recovered.contains(name)
        && (terminal == nullptr || !ask_for_alert_url(c, *terminal, config, name, question)))
      missing.push_back("`" + name + "`");
  };
  offer("heartbeat", options.heartbeat,
        "Which URL should get the node's heartbeat? The old node's monitor waits for it, if there was one.");
  offer("alert-url", options.alert_url, "Which webhook, such as Slack's or ntfy's, should get the node's alerts?");
  if (!missing.empty())
    c.note("To be told when the node needs you, set " + join_with(missing, " and ") + " in "
           + (config.empty() ? "its configuration" : config.string()) + ".");
  if (!options.notify_desktop)
    c.note(config.empty() ? "The setting `notify-desktop` turns desktop notifications on."
                          : "`weir init --service` runs the node as a service, with desktop notifications.");
  c.note("Once the node runs, `weir alert test` shows whether its alerts reach you.");
}

} // namespace weir::cli
