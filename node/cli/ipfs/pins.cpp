// pin add, ls, rm.
#include "adapters/json/build.hpp"
#include "node/cli/ipfs/ipfs.hpp"
#include "node/cli/support/api_command.hpp"

#include <set>

namespace weir::cli {

namespace {

result<int> pin_dag(context& c, const api_request& request) {
  constexpr const char* pinned = "{cid}  {mode}  {blocks} blocks, {bytes:size}";
  const auto& g = c.given();
  if (!g.has("fetch")) {
    if (g.has("origin"))
      return fail(errc::usage, "--origin needs --fetch.");
    WEIR_TRY(const auto made, request.send(c));
    if (g.has("public"))
      WEIR_CHECK(publish_cid(c, made["cid"].text, {}));
    return c.print(made, fill(pinned, made));
  }
  WEIR_TRY(const auto queued, start_fetch(c, request.body));
  if (!g.has("wait"))
    return c.print(queued, fill("{cid}  queued", queued));
  progress bar{c.err(), error_is_terminal() && !c.json()};
  WEIR_TRY(const auto fetched, wait_for_fetch(c, bar, queued));
  return c.print(fetched, fill(pinned, fetched));
}

/// Lists the pins, and then the fetches that have not become pins.
result<int> list_pins_and_fetches(context& c, const api_request& request) {
  const std::vector<list_source> sources{{request.path, request.parameters}, {"/fetches", {}}};
  auto mode = [](const json::value& item) { return item[item.has("state") ? "state" : "mode"].text; };
  std::set<std::string> pinned; // a later success hides a failure
  auto is_shown = [&pinned, wanted = c.given().get("cid")](const json::value& item) {
    const auto key = item["cid"].text + "@" + item["owner"].text;
    if (!item.has("state")) {
      pinned.insert(key);
      return true;
    }
    return item["state"].text != "done" && !item["asContent"].boolean() && !pinned.contains(key)
           && (wanted.empty() || item["cid"].text == wanted);
  };
  return list_all(c, sources,
                  {{"CID", "{cid}"},
                   {"MODE", mode},
                   {"BLOCKS", "{blocks}"},
                   {"SIZE", "{bytes:size}"},
                   {"OWNER", "{owner}"},
                   {"NAME", "{name}"}},
                  is_shown);
}

result<int> remove_pin(context& c, const api_request& request) {
  const auto& id = c.argument(0);
  const auto pins = c.node().get("/pins" + query_text({{"cid", id}})); // a token may remove what it may not read
  const auto listed = pins.value_or({});
  const auto owner = c.given().get("owner", owner_of_caller(c.node()).value_or(""));
  std::vector<std::string> left;
  std::string size;
  for (const auto& pin : listed["items"].items)
    if (pin["owner"].text == owner)
      size += fill(" of {blocks} blocks ({bytes:size})", pin);
    else
      left.push_back("a pin of " + pin["owner"].text);
  if (const auto contents = contents_of(c.node(), id))
    left.push_back(counted(contents->size(), "content") + " with this CID");
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  else if (size.empty())
    return pins ? fail(errc::not_found, "You have no pin of this CID.", id) : pins.error();
  if (c.json() && !c.given().has("dry-run"))
    c.object(one_member("cid", id));
  return report_removal(c, id, "the pin" + size, left);
}

} // namespace

std::vector<command> local_pin_commands() {
  return {
      api_command("pin add CID", "pins.add", "bafy… --name photos", pin_dag,
                  {{"direct", "", "pin only this block, not the blocks that it links to", false, {}, "mode=direct"},
                   {"fetch", "", "fetch the missing blocks from the IPFS network", false, {}, not_sent},
                   origin_option,
                   {"wait", "", "wait until the fetch has ended, and show its progress", false, {}, not_sent},
                   public_option})
          .with_summary("Pin a DAG, so that rm and offload keep its blocks. It must be local, or be fetched."),
      api_command("pin ls", "pins.list", "", list_pins_and_fetches)
          .with_summary("List your pins, and the fetches that are queued, running or failed. The operator sees all."),
      api_command("pin rm CID", "pins.remove", "photos", remove_pin, {dry_run_option}),
  };
}

} // namespace weir::cli
