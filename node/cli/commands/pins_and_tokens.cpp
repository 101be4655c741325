// pin add, ls, rm; token ls, new, rm.
#include "node/cli/commands/api_command.hpp"

namespace weir::cli {

namespace {

result<int> remove_pin(context& c, const api_request& request) {
  const auto& id = c.argument(0);
  const auto pins = c.node().get("/pins" + query_text({{"cid", id}})); // a token may remove what it may not read
  const auto listed = pins.value_or({});
  const auto owner = c.given().get("owner", owner_of_caller(c.node()).value_or(""));
  std::vector<std::string> left;
  std::string removed = "the pin";
  for (const auto& pin : listed["items"].items)
    if (pin["owner"].text == owner)
      removed += fill(" of {blocks} blocks ({bytes:size})", pin);
    else
      left.push_back("a pin of " + pin["owner"].text);
  if (const auto contents = contents_of(c.node(), id))
    left.push_back(counted(contents->size(), "content") + " with this CID");
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  else if (removed == "the pin")
    return pins ? fail(errc::not_found, "You have no pin of this CID.", id) : pins.error();
  if (c.json() && !c.given().has("dry-run"))
    c.object(one_member("cid", id));
  return report_removal(c, id, removed, left);
}

} // namespace

std::vector<command> pin_and_token_commands() {
  return {
      api_command("pin add CID", "pins.add", "bafy… --name photos",
                  as_line("{cid}  {mode}  {blocks} blocks, {bytes:size}"),
                  {{"direct", "", "pin only this block, not the blocks that it links to", false, {}, "mode=direct"}})
          .with_summary("Pin a local DAG, so that rm and offload keep its blocks."),
      api_command("pin ls", "pins.list", "",
                  as_table({{"CID", "{cid}"},
                            {"MODE", "{mode}"},
                            {"BLOCKS", "{blocks}"},
                            {"SIZE", "{bytes:size}"},
                            {"OWNER", "{owner}"},
                            {"NAME", "{name}"}})),
      api_command("pin rm CID", "pins.remove", "photos", remove_pin, {dry_run_option}),
      api_command("token ls", "tokens.list", "",
                  as_table({{"NAME", "{name}"}, {"OWNER", "{owner}"}, {"ADMIN", "{admin:yes}"}})),
      api_command("token new NAME", "tokens.create", "laptop", as_line("{token}"))
          .with_summary("Create an access token. It is shown only once."),
      api_command("token rm NAME", "tokens.revoke", "laptop", as_removal("token", "name"), {dry_run_option}),
  };
}

} // namespace weir::cli
