#include "node/cli/accounts/operator_credentials.hpp"

#include "adapters/json/build.hpp"
#include "node/cli/support/shared.hpp"
#include "node/operations/schema/json.hpp"

#include <format>

namespace weir::cli {

result<json::value> read_operator_credentials(context& c, const query& of) {
  const auto listed = c.node().get("/operator-credentials" + query_text(of));
  if (listed)
    return (*listed)["items"];
  if (listed.error().code == errc::forbidden)
    return json::array();
  return listed.error();
}

json::value to_json(const credentials::operator_credentials& all) {
  auto list = json::array();
  for (const auto& each : all)
    list.items.push_back(json::parse(schema::to_json(each)).value_or({}));
  return list;
}

std::string withdrawal_verb(bool is_done, bool is_reversible) {
  if (is_reversible)
    return is_done ? "suspended" : "would suspend";
  return is_done ? "ended" : "would end";
}

void print_operator_credentials(context& c, const json::value& all, bool is_done, bool is_reversible) {
  for (const bool ends : {true, false})
    for (const auto& each : all.items) {
      if (each["ends"].boolean() != ends)
        continue;
      const credentials::operator_credential named{each["kind"].text, each["name"].text, {}, each["maker"].text};
      const auto until = each["expires"].i64().value_or(0) == 0 ? "" : fill(", until {expires:time}", each);
      const auto account = !ends || is_reversible || named.kind != "password" ? ""
                           : named.name == c.argument(0)
                               ? ", as one with the operator's rights"
                               : ". The account stays an admin's until `" + each["command"].text + "`";
      const auto verb = withdrawal_verb(is_done, is_reversible && named.kind != "sign-in" && named.kind != "join");
      const auto text = ends ? std::format("  {} {}{}", verb, named.text(), account)
                             : std::format("  stays: {}{}. To end it: {}", named.text(), until, each["command"].text);
      c.json() ? c.note(text) : c.line(text);
    }
}

} // namespace weir::cli
