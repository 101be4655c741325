#include "node/cli/recovery/vault_commands.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "node/cli/setup/vault_choice.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"
#include "node/cli/support/run_headline.hpp"
#include "node/cli/support/shared.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::cli {

namespace vault_command {

std::uint64_t count_of(const json::value& vault, const char* member) {
  return vault[member].u64().value_or(0);
}

std::string runs_text(const json::value& vault, const std::string& collection) {
  constexpr std::size_t max_shown = 5;
  std::vector<std::string> runs;
  for (const auto& run : vault["runs"].items)
    if (collection.empty() || run["collection"].text == collection)
      runs.push_back(run["collection"].text + " as of " + run_time_text(run["started"]));
  if (runs.size() > max_shown) {
    runs[max_shown] = std::to_string(runs.size() - max_shown) + " more";
    runs.resize(max_shown + 1);
  }
  if (!runs.empty())
    return "has " + join_with(runs, " and ");
  return count_of(vault, "written") == 0 ? "has no catalog yet"
                                         : fill("has no complete run, and the catalog of {written:minute}", vault);
}

std::string summary_text(const json::value& vault, const std::string& collection = {}) {
  const auto left_out = count_of(vault, "leftOut");
  std::vector<std::string> gaps;
  for (const auto& gap : vault["lacks"].items)
    gaps.push_back(gap.text);
  return vault["name"].text + (vault["state"].text == "ready" ? ": " : " (" + vault["state"].text + "): ")
         + (gaps.empty() ? "up to date" : "lacks " + join_with(gaps, ", ")) + "; " + runs_text(vault, collection)
         + (left_out == 0 ? "" : "; leaves out " + counted(left_out, "piece")) + fill("; seen {seen:minute}, ", vault)
         + (count_of(vault, "checked") == 0 ? "not checked yet" : fill("checked {checked:minute}", vault));
}

void print_details(context& c, const json::value& vault) {
  c.line(summary_text(vault));
  c.line("  " + counted(count_of(vault, "pieces"), "piece") + fill(", {size:size}, in {place}", vault)
         + (vault["url"].text.empty() ? "" : " at " + vault["url"].text));
  if (const auto& why = vault["problem"]["message"].text; !why.empty())
    c.line("  " + why);
  if (!vault["sharesDisk"].text.empty())
    c.line(fill("  It is on the same file system as {sharesDisk}, so one failure can take both.", vault));
  for (const auto& name : vault["lostFiles"].items)
    c.line("  It cannot bring back " + printable(name.text));
}

result<json::value> find_vault(context& c, const std::string& name) {
  WEIR_TRY(const auto all, c.node().get("/vaults"));
  for (const auto& vault : all["items"].items)
    if (vault["name"].text == name)
      return vault;
  return fail(errc::not_found, "There is no vault with this name. `weir vault ls` lists them.", name);
}

/// Returns the vault once its member `flag` is false.
result<json::value> await_end(context& c, const std::string& name, const char* flag) {
  constexpr std::chrono::milliseconds max_wait = std::chrono::minutes{1};
  for (std::uint64_t shown = 0;;) {
    WEIR_TRY(const auto node, c.node().get("/node"));
    WEIR_TRY(auto vault, find_vault(c, name));
    if (!vault[flag].boolean())
      return vault;
    if (const auto missing = count_of(vault, "missing"); std::exchange(shown, missing) != missing && missing != 0)
      c.note(name + " lacks " + counted(missing, "piece") + ".");
    WEIR_CHECK(await_event(c.node(), {{"from", node["revision"].string()}}, max_wait,
                           [](const json::value& event) { return event["kind"].text.starts_with("vault."); }));
  }
}

result<int> add(context& c, const api_request& request) {
  auto absolute = request;
  member_at(absolute.body, "place") = json_string(vault_place(c.argument(1)));
  if (std::error_code ignored; c.given().has("credentials-file"))
    member_at(absolute.body, "credentialsFile") =
        json_string(std::filesystem::absolute(c.given().get("credentials-file"), ignored).string());
  WEIR_TRY(const auto added, absolute.send(c));
  if (const auto& protection = added["protection"].text; !protection.empty())
    c.note(protection);
  for (const auto& warning : added["warnings"].items)
    c.note("warning: " + warning.text);
  return c.print(added,
                 fill("The node fills the vault {name} in {place}. `weir vault ls` shows how far it is.", added));
}

result<int> list(context& c, const api_request& request) {
  WEIR_TRY(const auto all, request.send(c));
  for (const auto& vault : all["items"].items)
    c.json() ? c.object(vault) : print_details(c, vault);
  if (all["items"].items.empty())
    c.note("The node has no vault. `weir vault add NAME DIR` adds one.");
  return 0;
}

/// Waits for one event of a backup that is running, and returns whether there is one.
result<bool> await_running_backup(context& c) {
  WEIR_TRY(const auto node, c.node().get("/node"));
  WEIR_TRY(const auto jobs, c.node().get("/queue/jobs"));
  if (std::ranges::none_of(jobs["items"].items, is_backup_running))
    return false;
  const query events{{"from", node["revision"].string()}, {"kind", "queue"}, {"kind", "vault"}};
  WEIR_CHECK(await_event(c.node(), events, max_event_wait, [](const json::value&) { return true; }));
  return true;
}

result<int> sync(context& c) {
  constexpr int max_rounds = 3; // data that arrives during one needs another
  const auto& name = c.argument(0);
  const auto request = json::object({{"takeOver", c.given().has("take-over")}}).dump();
  const auto begin = [&] { return c.node().send("POST", "/vaults/" + coded(name) + "/sync", request); };
  if (!c.given().has("wait")) {
    WEIR_TRY(const auto begun, begin());
    return c.print(begun, "The vault is brought up to date. `weir vault ls` shows how far it is.");
  }
  json::value vault;
  const auto has_problem = [&vault] { return !vault["problem"]["message"].text.empty(); };
  for (int round = 0; round < max_rounds; ++round) {
    WEIR_CHECK(begin());
    WEIR_TRY(vault, await_end(c, name, "syncing"));
    bool has_waited = false;
    while (!has_problem()) {
      WEIR_TRY(const bool is_running, await_running_backup(c));
      if (!is_running)
        break;
      if (!std::exchange(has_waited, true))
        c.note("Waiting until the backup has read its folder.");
      WEIR_TRY(vault, find_vault(c, name));
    }
    WEIR_TRY(vault, find_vault(c, name));
    if (has_problem() || vault["upToDate"].boolean())
      break;
  }
  c.json() ? c.object(vault) : print_details(c, vault);
  return !has_problem() && vault["upToDate"].boolean() ? 0 : 1;
}

result<int> remove(context& c, const api_request& request) {
  WEIR_TRY(const auto node, c.node().get("/node"));
  WEIR_TRY(const int status, as_line("The node no longer uses the vault. Its files stay.")(c, request));
  if (node["needsVault"].boolean() && read_vaults(c).items.empty())
    c.note("warning: that was the last vault, so the data is now only on this machine.");
  return status;
}

std::string prune_text(const json::value& found) {
  const auto repacked = count_of(found, "repackedPieces");
  return counted(count_of(found, "files"), "file") + fill(" of {size:size}", found)
         + (repacked == 0 ? "" : fill(", and about {deadSize:size} by repacking ", found) + counted(repacked, "piece"));
}

/// A round repacks a limited number of pieces, because their new files are on the node's disk meanwhile.
result<int> prune(context& c, const api_request& request) {
  constexpr int max_rounds = 1000;
  const auto& name = c.argument(0);
  if (c.given().has("dry-run")) {
    WEIR_TRY(const auto found, request.send(c));
    return c.print(found, "It would free " + prune_text(found) + ".");
  }
  WEIR_TRY(const auto before, find_vault(c, name));
  auto vault = before;
  for (int round = 0; round < max_rounds; ++round) {
    const auto size = count_of(vault, "size");
    WEIR_TRY(const auto found, request.send(c));
    if (round == 0 || count_of(found, "repackedPieces") != 0)
      c.note("Freeing " + prune_text(found) + ".");
    WEIR_TRY(vault, await_end(c, name, "pruning"));
    if (count_of(found, "repackedPieces") == 0 || count_of(vault, "size") >= size)
      break;
  }
  c.json() ? c.object(vault) : print_details(c, vault);
  return vault["problem"]["message"].text.empty() ? 0 : 1;
}

result<int> check(context& c) {
  auto names = c.given().arguments;
  if (names.empty()) {
    WEIR_TRY(const auto all, c.node().get("/vaults"));
    for (const auto& vault : all["items"].items)
      names.push_back(vault["name"].text);
  }
  if (names.empty())
    return fail(errc::not_found, "The node has no vault. `weir vault add NAME DIR` adds one.");
  bool has_failed = false;
  for (const auto& name : names) {
    WEIR_CHECK(c.node().send("POST", "/vaults/" + coded(name) + "/check"));
    WEIR_TRY(const auto vault, await_end(c, name, "checking"));
    const auto damaged = count_of(vault, "damaged");
    const auto& state = vault["state"].text;
    const bool is_sound = state != "absent" && state != "failing" && (damaged == 0 || state != "read-only");
    has_failed = has_failed || !is_sound;
    c.json() ? c.object(vault) : print_details(c, vault);
    if (!c.json() && (is_sound || damaged != 0))
      c.line(damaged == 0
                 ? "  No file is damaged."
                 : "  Damaged or gone: " + counted(damaged, "file") + (is_sound ? ". The vault is whole again." : "."));
  }
  return has_failed ? 1 : 0;
}

} // namespace vault_command

json::value read_vaults(context& c) {
  auto found = json::array();
  found.items = c.node().get("/vaults").value_or({})["items"].items;
  return found;
}

void print_vaults(context& c, const json::value& vaults, const std::string& label, const std::string& collection) {
  for (const auto& vault : vaults.items)
    c.line(label + vault_command::summary_text(vault, collection));
}

std::vector<command> vault_commands() {
  return {
      api_command("vault add NAME PLACE", "vaults.add", "spare /media/usb/weir", vault_command::add,
                  {{"credentials-file", "FILE",
                    "the file with the vault's own key, as for `credentials_file` in [dataset_s3]"}}),
      api_command("vault ls", "vaults.list", "", vault_command::list),
      {"vault sync NAME",
       "Pack the open buckets now, and bring the vault up to date. With a network, each piece can cost a fee.",
       "main --wait",
       vault_command::sync,
       {{"wait", "", "wait until the disk can be pulled; exits with 1 if the vault is not up to date then"},
        {"take-over", "",
         "write to a vault that has changes which this node lacks; its catalog keeps them for 30 days"}}},
      api_command("vault prune NAME", "vaults.prune", "main --dry-run", vault_command::prune),
      {"vault check [NAME]",
       "Read all files of a vault, or of each, and write the damaged ones again. Exits with 1 if damage stays, or a "
       "vault is absent.",
       "main", vault_command::check},
      api_command("vault rm NAME", "vaults.remove", "spare", vault_command::remove),
  };
}

} // namespace weir::cli
