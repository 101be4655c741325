// catalog write.
#include "adapters/json/build.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"
#include "node/cli/support/named_commands.hpp"

#include <set>

namespace weir::cli {

namespace catalog_command {

/// A part becomes retrievable with the first check of a copy.
bool may_change_catalog(const json::value& event) {
  const auto& kind = event["kind"].text;
  return kind.starts_with("content.") || kind.starts_with("catalog.") || kind.starts_with("piece.")
         || kind == "deal.checked" || kind == "deal.active";
}

/// Waits until the providers have the records of `wanted`, so that later changes do not prolong the wait.
status await_stored(context& c, std::uint64_t wanted) {
  for (std::set<std::string> shown;;) {
    WEIR_TRY(const auto node, c.node().get("/node"));
    WEIR_TRY(const auto catalog, c.node().get("/catalog"));
    if (catalog["upToDate"].boolean() || catalog["revision"].u64().value_or(0) >= wanted)
      return {};
    for (const auto& check : catalog["checks"].items)
      if (const auto text = fill("{detail} {fix}", check);
          check["status"].text == "warning" && shown.insert(text).second)
        c.note(text);
    WEIR_CHECK(await_event(c.node(), {{"from", node["revision"].string()}}, max_event_wait, may_change_catalog));
  }
}

result<int> write(context& c) {
  WEIR_TRY(const auto before, c.node().get("/node"));
  WEIR_TRY(auto written, c.node().send("POST", "/catalog/write"));
  if (const auto& why = written["problem"]["message"].text; !why.empty() && !c.given().has("wait")) {
    c.print(written, why);
    return 1;
  }
  if (written["pending"].boolean() && c.given().has("wait")) {
    WEIR_CHECK(await_stored(c, before["revision"].u64().value_or(0) + 1));
    written = json::object({{"pending", false}, {"problem", json::value{}}});
  }
  c.print(written, written["pending"].boolean()
                       ? "The catalog is being stored. `weir status` shows when it is recoverable."
                       : "The providers have the catalog.");
  return 0;
}

} // namespace catalog_command

std::vector<command> catalog_commands() {
  return {{"catalog write",
           "Store the names and settings that the providers lack now. The budget and the approval rules apply.",
           "--wait",
           catalog_command::write,
           {{"wait", "", "wait until they are recoverable"}}}};
}

} // namespace weir::cli
