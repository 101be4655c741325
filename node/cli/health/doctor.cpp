// weir doctor, weir alert test and weir debug services: the node's set-up checks, and what its services are doing.
#include "messages/types/times.hpp"
#include "node/cli/health/service_watch.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/table.hpp"

namespace weir::cli {

namespace {

result<int> run_doctor(context& c) {
  WEIR_TRY(const auto report, c.node().get("/doctor"));
  table rows{{"CHECK", "STATUS", "DETAIL"}};
  for (const auto& check : report["checks"].items) {
    if (c.json())
      c.object(check);
    rows.row({check["name"].text, check["status"].text, check["detail"].text});
    if (!check["fix"].text.empty())
      rows.row({"", "", "Fix: " + check["fix"].text});
  }
  if (!c.json())
    for (const auto& line : rows.lines())
      c.line(line);
  return report["ok"].boolean() ? 0 : 1;
}

result<int> show_alert_test(context& c, const api_request& request) {
  WEIR_TRY(const auto report, request.send(c));
  if (c.json())
    c.object(report);
  else
    print_table(c, {{"WAY", "{way}"}, {"OUTCOME", "{outcome}"}, {"DETAIL", "{detail}"}}, report["items"].items);
  return report["ok"].boolean() ? 0 : 1;
}

void print_services(context& c, const json::value& report) {
  table services{{"SERVICE", "STATE", "OPEN", "ANSWERED", "QUEUED", "SCHEDULED", "FAILING", "LAST ERROR"}};
  for (const auto& s : report["services"].items) {
    const auto* idle = s["leaderOnly"].boolean() ? "standby" : "stopped";
    const auto failed_at = s["lastErrorAt"].i64().value_or(0) / 1000;
    services.row({s["name"].text, s["running"].boolean() ? "running" : idle, s["openRequests"].text,
                  s["answeredRequests"].text, s["queued"].text, s["scheduled"].text, s["failing"].text,
                  s["lastError"].text.empty() ? "" : time_text(failed_at) + " " + s["lastError"].text});
  }
  table lanes{{"LANE", "RUNNING", "WAITING"}};
  for (const auto& lane : report["lanes"].items)
    lanes.row({lane["name"].text, fill("{running} of {maxRunning}", lane), fill("{waiting} of {maxWaiting}", lane)});
  for (const auto& line : services.lines())
    c.line(line);
  c.line("");
  for (const auto& line : lanes.lines())
    c.line(line);
}

} // namespace

std::vector<command> doctor_commands() {
  return {{"doctor",
           "Check the set-up and the conditions of the node, and show the fixes. Exit with 1 if a check fails.", "",
           run_doctor},
          api_command("alert test", "alerts.test", "", show_alert_test),
          service_watch_command(),
          api_command("debug services", "debug.services", "", with_printer(print_services))};
}

} // namespace weir::cli
