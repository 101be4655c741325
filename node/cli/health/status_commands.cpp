// status and explain.
#include "node/cli/collections/snapshot_commands.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/health/node_status.hpp"
#include "node/cli/health/safety_wait.hpp"
#include "node/cli/recovery/vault_commands.hpp"
#include "node/cli/store/contents.hpp"
#include "node/cli/store/wait.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/copies_warning.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/resolved_name.hpp"
#include "node/cli/support/run_headline.hpp"

namespace weir::cli {

namespace status_command {

void print_names_state(context& c, const json::value& names) {
  if (!names.is_object())
    return;
  c.line(fill("  names     {detail}", names)
         + (names["keptUntil"].is_null() ? "" : fill(" They are kept until {keptUntil:minute}.", names))
         + (names["fix"].text.empty() ? "" : " " + names["fix"].text));
}

void print_cost_of_versions(context& c, const json::value& summary) {
  std::vector<std::string> costs;
  if (summary.has("oldVersionsCost") && summary["oldVersionsCost"].text != "0")
    costs.push_back(fill("{oldVersionsCost:fil}", summary));
  if (summary.has("oldVersionsRent") && summary["oldVersionsRent"].text != "0")
    costs.push_back(usdfc_of(summary["oldVersionsRent"]) + " a month");
  if (!costs.empty())
    c.line("  versions  " + join_with(costs, " and ") + " more for old versions");
}

bool has_summary(const resolved_name& name) {
  return !name.is_dag() || name.kind == "ffs";
}

std::string title_of(const resolved_name& name) {
  const auto kind = name.kind == "dataset" ? "data set" : name.kind == "ffs" ? "FFS CID" : name.kind;
  const auto label = name.kind == "collection" ? name.label() : name.name.empty() ? name.id : name.name;
  return label + "  (" + kind + (name.time.empty() ? "" : fill(" as of {time:time}", name.answer)) + ")";
}

/// The answer of the node, with the verdict where the objects of contents have it.
json::value summary_object(context& c, const resolved_name& name) {
  auto object = name.answer;
  for (const char* member : {"verdict", "asOf", "keptUntil"})
    member_at(object, member) = name.answer["summary"][member];
  if (name.kind != "ffs")
    return object;
  const auto pins = c.node().get("/pins" + query_text({{"cid", name.cid}})).value_or({});
  if (!pins["items"].items.empty()) { // a hot CID is also a pin
    member_at(object, "state") = json_string("pinned");
    member_at(object, "pins") = pins["items"];
  }
  return object;
}

int print_summary(context& c, const resolved_name& name) {
  const auto catalog = c.node().get("/catalog").value_or({}); // only the operator may read it
  const auto runs = read_last_runs(c, name), safety = read_run_safety(c, name);
  if (c.json()) {
    auto object = summary_object(c, name);
    member_at(object, "catalog") = catalog;
    if (runs.is_object())
      for (const char* member : {"lastCompleteRun", "incompleteRun"})
        member_at(object, member) = runs[member];
    if (safety.is_object())
      member_at(object, "runs") = safety;
    c.object(object);
    return 0;
  }
  const auto& s = name.answer["summary"];
  const auto count = [&](const char* member, const char* noun) { return counted(s[member].u64().value_or(0), noun); };
  c.line(title_of(name));
  const auto progress =
      safety.is_object() ? backup_progress_text(c.node().get("/queue/jobs").value_or({}), name.answer) : "";
  for (const auto& text : {run_headline(safety), progress, printable(name.answer["warning"].text)})
    if (!text.empty())
      c.line("  " + text);
  if (const auto scan = name.kind == "dataset" ? safe_scan_text(c.node().get(name.route()).value_or({})) : "";
      !scan.empty())
    c.line("  Safe " + scan);
  c.line("  verdict   " + verdict_text(s));
  if (s["inProgress"].u64().value_or(0) > 0)
    print_bucket_wait(c, s["example"].text);
  if (name.kind == "dataset" && s["problem"]["code"].text == to_string(errc::overloaded))
    c.line(fill("  waiting   {problem.message}", s));
  else if (!s["problem"]["message"].text.empty())
    c.line(fill("  problem   {problem.code}: {problem.message}", s));
  print_last_runs(c, runs);
  c.line(fill("  size      {size:size}", s) + (name.kind == "ffs" ? "" : " in " + count("files", "file")));
  // The headline says all that a backup's owner needs to know of its contents and names, unless they are in trouble.
  const bool is_backup = safety["newest"]["isBackup"].boolean() && safety["obstacle"].text.empty();
  const bool has_deals = !c.node().get("/node").value_or({})["needsVault"].boolean();
  if (!is_backup || (s["verdict"].text != "safe" && s["verdict"].text != "in-progress")) {
    c.line("  contents  " + verdict_counts(s) + fill("; {local} of {contents} stored locally", s));
    if (has_deals)
      c.line("  deals     " + count("activeDeals", "active deal") + " for " + count("pieces", "piece"));
  }
  const bool is_rented = s.has("rent") && s["rent"].text != "0";
  if (has_deals && ((!is_rented && !is_backup) || s["cost"].text != "0"))
    c.line(fill("  cost      {cost:fil} for the term of the current deals, without gas", s));
  if (is_rented) {
    c.line("  rent      " + usdfc_of(s["rent"])
           + " a month, without fees and the base price of each provider: see `weir warm`");
    if (s.has("rentedSize"))
      c.line(fill("  rented    {rentedSize:size} in all copies", s)
             + (s["oldVersionsRentedSize"].u64().value_or(0) == 0
                    ? ""
                    : fill(", and {oldVersionsRentedSize:size} for old versions", s)));
    print_warm_forecast(c);
  }
  print_cost_of_versions(c, s);
  if (!is_backup || !safety["expected"].boolean())
    print_names_state(c, s["names"]);
  print_recovery_state(c, catalog, "  recovery  ");
  if (name.kind == "collection")
    print_vaults(c, read_vaults(c), "  vault     ", name.name);
  if (name.kind == "collection")
    if (const auto settings = c.node().get("/collections/" + name.id + "/settings"))
      warn_of_plain_data(c, (*settings)["encryption"].text);
  return 0;
}

/// A content has no summary to print, and reading its cost would read its whole piece.
result<resolved_name> resolve_with_summary(context& c, bool with_cost) {
  WEIR_TRY(auto name, resolve_name(c, c.argument(0), {.whole_name = true}));
  if (!has_summary(name))
    return name;
  return resolve_name(c, c.argument(0),
                      {.whole_name = true, .summary = true, .cost = with_cost, .quiet = true, .names = with_cost});
}

result<int> show_status(context& c) {
  const bool waits = c.given().has("wait");
  if (c.given().arguments.empty()) {
    if (waits)
      return fail(errc::usage, "--wait needs a name.");
    if (c.given().has("owner"))
      return fail(errc::usage,
                  "--owner needs a name. `weir user show NAME` has a user's verdict, and `weir collection ls "
                  "--owner NAME` lists the collections.");
    return show_node_status(c);
  }
  if (c.given().has("check"))
    return fail(errc::usage, "--check covers the whole node, so it takes no name.");
  WEIR_TRY(const auto verdict, waits ? await_safety(c, c.argument(0)) : std::string{"safe"});
  WEIR_TRY(const auto name, resolve_with_summary(c, true));
  WEIR_TRY(const int printed, has_summary(name) ? print_summary(c, name) : show_content_status(c, name.id));
  if (name.kind == "content" && !c.json())
    if (const auto named = resolve_name(c, c.argument(0), {.whole_name = true, .quiet = true, .names = true}))
      print_names_state(c, named->answer["summary"]["names"]);
  return verdict == "safe" ? printed : 1;
}

result<int> explain(context& c) {
  WEIR_TRY(const auto name, resolve_with_summary(c, false));
  if (!has_summary(name))
    return explain_content(c, name.id);
  const auto& summary = name.answer["summary"];
  const auto example = summary["verdict"].text == "safe" ? std::string{} : summary["example"].text;
  if (c.json()) {
    auto object = summary_object(c, name);
    if (!example.empty()) {
      WEIR_TRY(member_at(object, "explanation"), c.node().get("/contents/" + coded(example) + "/explain"));
    }
    c.object(object);
    return 0;
  }
  c.line(title_of(name) + "  " + verdict_text(summary));
  if (name.kind != "ffs")
    c.line("  Its contents: " + verdict_counts(summary) + ".");
  if (!summary["problem"]["message"].text.empty())
    c.line("  " + summary["problem"]["message"].text);
  if (name.kind == "dataset" && summary["verdict"].text == "unprotected")
    c.line("  A data set gets its deals from a replication. See `weir rep start --help`.");
  // A CAR whose purchase waits has no target yet, which its own explanation would call unprotected.
  if (example.empty()
      || (name.kind == "dataset" && summary["unprotected"].u64().value_or(0) > 0
          && summary["verdict"].text == "in-progress"))
    return 0;
  c.line("");
  c.line("One of the least safe contents:");
  return explain_content(c, example);
}

} // namespace status_command

std::vector<command> status_commands() {
  return {
      {"status [NAME[@TIME][/PATH]]",
       "Show whether data is safe, with its deals. Without a name, show the whole node and what needs attention.",
       "photos",
       status_command::show_status,
       {{"wait", "",
         "first wait for a running backup, and until what exists then is safe; exits with 1 if it is lost or "
         "unprotected"},
        {"check", "", "without a name: exit with 1 if a condition is serious and not muted"}}},
      {"explain NAME[@TIME][/PATH]", "Explain what data is waiting for, and what happens next.", "photos",
       status_command::explain},
  };
}

} // namespace weir::cli
