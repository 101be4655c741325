#include "node/cli/support/resume.hpp"

#include "node/cli/support/shared.hpp"
namespace weir::cli {

namespace {

void print_due_removal(context& c, const json::value& item) {
  const auto count = [&item](const char* name) { return item[name].u64().value_or(0); };
  const auto rules = fill("the rules of {name} will remove ", item);
  if (count("versions") > 0)
    c.line(rules + counted(count("versions"), "old version") + fill(" ({size:size})", item));
  if (count("expired") > 0)
    c.line(rules + counted(count("expired"), "expired file"));
  if (count("held") > 0)
    c.line(rules + counted(count("held"), "version") + " once the time and the newer versions are confirmed");
}

/// The preview comes first, because the rules begin to remove at once.
result<int> resume_node(context& c, const api_request& request) {
  const bool is_dry_run = c.given().has("dry-run");
  const auto preview = api_request{"GET", request.path, {}, {}}.send(c);
  WEIR_CHECK(is_dry_run ? preview : request.send(c));
  if (!preview)
    c.note("The node cannot tell what its rules will remove. " + preview.error().message);
  const auto due = preview.value_or(json::value{});
  if (c.json())
    return c.print(due, {});
  const bool needs_vault = has_only_vaults(c.node());
  if (!is_dry_run)
    c.line(needs_vault ? "the node is resumed" : "payments are allowed");
  for (const auto& item : due["items"].items)
    print_due_removal(c, item);
  if (preview && due["items"].items.empty())
    c.line("no rule has anything to remove now");
  for (const auto& job : c.node().get("/queue/jobs").value_or({})["items"].items)
    if (job["paused"].boolean() && job["noWatch"].boolean())
      c.note(fill("The backup {target} is paused. `weir backup DIR {target}` continues it.", job));
  if (!is_dry_run && c.given().has("abandon-providers"))
    c.note(
        "The providers' copies are no longer checked or renewed, and their rent runs on until the deposit is used up.");
  if (!is_dry_run && needs_vault)
    c.note("The old node must never use these vaults again.");
  else if (!is_dry_run)
    c.note("The old node must never run again. Providers can still publish its signed proposals for three days after "
           "it stopped; this node adopts those, but may buy the same copies first.");
  return 0;
}

} // namespace

command resume_command() {
  return api_command("resume", "cluster.resume", "--dry-run", resume_node, {dry_run_option});
}

} // namespace weir::cli
