#include "node/cli/health/service_watch.hpp"

#include "actors/health/signals/notify_send.hpp"
#include "adapters/http/blocking_client.hpp"
#include "adapters/http/outbound.hpp"
#include "adapters/webhooks/signal_sender.hpp"
#include "messages/types/safe_text.hpp"
#include "messages/types/text.hpp"
#include "node/cli/setup/time_marks.hpp"
#include "node/config/options.hpp"
#include "storage/support/text_file.hpp"

#include <cstdlib>

#include <sys/utsname.h>

namespace weir::cli {

namespace service_watch {

using namespace std::chrono_literals;

constexpr const char* alert_code = "node-cannot-start";
/// A node that fails this soon after each of three starts counts as one that cannot start.
constexpr auto min_uptime = 10min;
constexpr auto repeat_after = 24h;
constexpr auto url_retry_delay = 5min;

struct alert_settings {
  node_options options;
  std::string problem; ///< why the node would refuse the file
};

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

/// A file with an error is read line by line, so that the error does not silence the alert about itself.
alert_settings read_settings(const std::string& file) {
  alert_settings found;
  found.options.notify_desktop = true;
  const auto take = [&found](const std::map<std::string, std::string>& values) {
    for (const auto& [name, value] : values)
      if (name == "alert-url" || name == "notify-desktop" || name == "proxy" || name == "ca-file")
        std::ignore = apply_setting(found.options, name, value); // `parse_config` has tried it
  };
  const auto text = read_user_file(file);
  const auto whole = text ? parse_config(*text) : text.error();
  if (whole) {
    take(*whole);
    return found;
  }
  found.problem = redact_secrets(whole.error().message);
  for (const auto& line : split_at(text.value_or(""), '\n'))
    take(parse_config(line).value_or({}));
  return found;
}

status post_alert(const node_options& options, bool has_ended, unix_ms since) {
  utsname machine{};
  ::uname(&machine);
  const auto host = escape_controls(machine.nodename);
  condition_alert alert{
      "Weir on " + host
          + (has_ended ? ", ended: The node runs again." : ", serious: The node cannot start. Its journal says why."),
      has_ended ? "ended" : "began",
      alert_code,
      alert_code,
      "serious",
      "",
      host,
      {},
      since,
      1,
      has_ended ? 0U : 1U};
  WEIR_CHECK(http::configure_outbound(options.ca_file, options.proxy));
  http::blocking_client client;
  const auto response = client.fetch(webhooks::request_of_signal({options.alert_url, webhooks::alert_json(alert)}));
  if (response && response->status / 100 == 2)
    return {};
  // The client's message can contain the URL, which is a secret.
  return fail(errc::unreachable, "The alert did not reach `alert-url`.",
              response ? std::to_string(response->status) : std::string{to_string(response.error().code)});
}

status on_started(const std::string& config, time_marks& marks) {
  marks.set("ready");
  const auto told_at = marks.time_of("told-url");
  if (marks.time_of("second-crash")) // it must run for a while first
    return {};
  marks.clear({"told-desktop", "told-url", "tried-url"});
  const auto options = read_settings(config).options;
  return told_at && !options.alert_url.empty() ? post_alert(options, true, *told_at) : status{};
}

/// Whether a node that had become ready has ended in a way that its restart makes up for.
bool is_passing_end(time_marks& marks) {
  const bool has_failed = variable("SERVICE_RESULT") != "success", was_ready = marks.time_of("ready").has_value();
  const bool has_run = was_ready && !marks.is_within("ready", min_uptime);
  marks.clear({"ready"});
  if (!has_failed || has_run) {
    marks.clear({"first-crash", "second-crash"});
    return true;
  }
  if (!was_ready || marks.time_of("second-crash"))
    return false;
  marks.set(marks.time_of("first-crash") ? "second-crash" : "first-crash");
  return true;
}

status on_stopped(const std::string& config, time_marks& marks) {
  if (is_passing_end(marks))
    return {};
  const auto [options, problem] = read_settings(config);
  const auto reason = problem.empty() ? "" : "Its configuration " + config + " has an error: " + problem + " ";
  const health::notification text{"Weir: The node cannot start.",
                                  "Nothing is backed up. " + reason + "`journalctl --user -u weir` has the details.",
                                  true};
  // Before the user has logged in, this fails and is tried after the next start.
  if (options.notify_desktop && !marks.is_within("told-desktop", repeat_after) && health::run_notify_send(text))
    marks.set("told-desktop");
  if (options.alert_url.empty() || marks.time_of("told-url") || marks.is_within("tried-url", url_retry_delay))
    return {};
  marks.set("tried-url");
  WEIR_CHECK(post_alert(options, false, marks.now()));
  marks.set("told-url");
  return {};
}

result<int> run(context& c) {
  const auto& event = c.argument(0);
  if ((event != "started" && event != "stopped") || !c.given().has("config"))
    return fail(errc::usage, "Give `started` or `stopped`, and the node's --config.");
  const auto folder = variable("RUNTIME_DIRECTORY");
  time_marks marks{folder.empty() ? "" : folder + "/alerts.json"};
  WEIR_CHECK(event == "started" ? on_started(c.given().get("config"), marks)
                                : on_stopped(c.given().get("config"), marks));
  return 0;
}

} // namespace service_watch

command service_watch_command() {
  return {
      "alert service EVENT",
      "Tell the desktop and `alert-url` if the node cannot start. Its systemd unit runs this with started or stopped.",
      "stopped --config ~/.config/weir/config.toml",
      service_watch::run,
      {{"config", "FILE", "the configuration of the node; required"}}};
}

} // namespace weir::cli
