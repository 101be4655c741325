// weir doctor: prints the node's set-up checks.
#include "node/cli/commands/shared.hpp"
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

} // namespace

std::vector<command> doctor_commands() {
  return {{"doctor", "Check that the node is ready to make deals. If it is not, show the fixes and exit with 1.", "",
           run_doctor}};
}

} // namespace weir::cli
