// status and explain.
#include "node/cli/commands/api_command.hpp"
#include "node/cli/commands/await_event.hpp"
#include "node/cli/commands/contents.hpp"
#include "node/cli/commands/copies_warning.hpp"
#include "node/cli/commands/resolved_name.hpp"
#include "node/cli/commands/wait.hpp"
#include "node/cli/commands/warm.hpp"
#include "node/cli/named/commands.hpp"
#include "node/cli/named/node_status.hpp"
#include "node/cli/named/snapshot_commands.hpp"
#include "node/cli/patience.hpp"

namespace weir::cli {

namespace status_command {

constexpr std::chrono::milliseconds head_wait{1000};

void print_names_state(context& c, const json::value& names) {
  if (!names.is_object())
    return;
  c.line(fill("  names     {detail}", names)
         + (names["keptUntil"].is_null() ? "" : fill(" They are kept until {keptUntil:minute}.", names))
         + (names["fix"].text.empty() ? "" : " " + names["fix"].text));
}

bool has_summary(const resolved_name& name) {
  return !name.is_dag() || name.kind == "ffs";
}

std::string title_of(const resolved_name& name) {
  const auto kind = name.kind == "dataset" ? "data set" : name.kind == "ffs" ? "FFS CID" : name.kind;
  const auto label = name.kind == "collection" ? name.label() : name.name.empty() ? name.id : name.name;
  return label + "  (" + kind + (name.time.empty() ? "" : fill(" as of {time:time}", name.answer)) + ")";
}

/// "2 safe, 1 in progress"
std::string verdict_counts(const json::value& summary) {
  std::vector<std::string> parts;
  for (const auto& [member, words] : {std::pair{"safe", " safe"},
                                      {"inProgress", " in progress"},
                                      {"unprotected", " unprotected"},
                                      {"atRisk", " at risk"},
                                      {"lost", " lost"}})
    if (summary[member].u64().value_or(0) > 0)
      parts.push_back(summary[member].string() + words);
  return parts.empty() ? "none" : join_with(parts, ", ");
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
  const auto runs = read_last_runs(c, name);
  if (c.json()) {
    auto object = summary_object(c, name);
    member_at(object, "catalog") = catalog;
    if (runs.is_object())
      for (const char* member : {"lastCompleteRun", "incompleteRun"})
        member_at(object, member) = runs[member];
    c.object(object);
    return 0;
  }
  const auto& s = name.answer["summary"];
  const auto count = [&](const char* member, const char* noun) { return counted(s[member].u64().value_or(0), noun); };
  c.line(title_of(name));
  c.line("  verdict   " + verdict_text(s));
  if (s["inProgress"].u64().value_or(0) > 0)
    print_bucket_wait(c, s["example"].text);
  if (!s["problem"]["message"].text.empty())
    c.line(fill("  problem   {problem.code}: {problem.message}", s));
  print_last_runs(c, runs);
  c.line(fill("  size      {size:size}", s) + (name.kind == "ffs" ? "" : " in " + count("files", "file")));
  c.line("  contents  " + verdict_counts(s) + fill("; {local} of {contents} stored locally", s));
  c.line("  deals     " + count("activeDeals", "active deal") + " for " + count("pieces", "piece"));
  const bool is_rented = s.has("rent") && s["rent"].text != "0";
  if (!is_rented || s["cost"].text != "0")
    c.line(fill("  cost      {cost:fil} for the term of the current deals, without gas", s));
  if (is_rented) {
    c.line("  rent      " + usdfc_of(s["rent"])
           + " a month, without fees and the price of the data sets: see `weir warm`");
    print_warm_forecast(c);
  }
  if (s.has("oldVersionsCost"))
    c.line(fill("  versions  {oldVersionsCost:fil}", s)
           + (s["oldVersionsRent"].text == "0" ? "" : " and " + usdfc_of(s["oldVersionsRent"]) + " a month")
           + " more for old versions");
  print_names_state(c, s["names"]);
  print_recovery_state(c, catalog, "  recovery  ");
  if (name.kind == "collection")
    if (const auto settings = c.node().get("/collections/" + name.id + "/settings"))
      warn_of_plain_data(c, (*settings)["encryption"].text);
  return 0;
}

/// Waits for an event that can change the verdict. A collection ignores writes to others, and the steps of each file.
status await_change(context& c, const resolved_name& name, const std::string& from, std::chrono::milliseconds timeout) {
  const auto matters = [&name](const json::value& event) {
    const auto& kind = event["kind"].text;
    if (name.kind == "collection" && (kind.starts_with("entry.") || kind.starts_with("collection.")))
      return event["subject"].text == name.id;
    return !kind.starts_with("deal.");
  };
  if (name.kind == "collection") {
    query filter{{"from", from}};
    for (const char* kind :
         {"entry", "collection", "piece", "chain", "risk", "warm", "store", "dataset", "bucket.problem",
          "content.active", "content.degraded", "content.failed", "content.problem", "content.lost", "content.changed",
          "content.offloaded", "content.restored", "content.wanted"})
      filter.emplace_back("kind", kind);
    auto ended = await_event(c.node(), filter, timeout, matters);
    if (ended || ended.error().code != errc::invalid_argument) // else the node's release lacks one of the kinds
      return ended;
  }
  return await_event(c.node(), {{"from", from}}, timeout, matters);
}

/// Whether a job that does not watch its folder is storing it in the collection, or is about to.
bool has_running_backup(context& c, const resolved_name& name) {
  if (name.kind != "collection" || !name.time.empty())
    return false;
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
  const auto jobs = c.node().get("/queue/jobs").value_or({}); // not every key may list them
  return std::ranges::any_of(jobs["items"].items, [&](const json::value& job) {
    const auto due = job["due"].i64().value_or(0);
    return job["noWatch"].boolean() && job["target"].text == name.name
           && (job["running"].boolean() || (!job["paused"].boolean() && due != 0 && due <= now));
  });
}

/// Whether a full bucket is being packed. It can leave contents to its successor, which a flush then closes.
bool has_full_bucket(context& c) {
  const auto buckets = c.node().get("/buckets?state=init&limit=1000").value_or({});
  return std::ranges::any_of(buckets["items"].items, [](const json::value& b) {
    return b["ready"].text == "size" && b["problem"]["code"].text == "none";
  });
}

/// Returns the verdict once it is safe, or cannot become safe by waiting.
result<std::string> await_verdict(context& c) {
  patience restarts{[&](const std::string& text) { c.note(text); }};
  std::string shown;
  bool has_awaited_run = false, may_get_overflow = true;
  WEIR_TRY(const auto target, resolve_name(c, c.argument(0), {.whole_name = true, .quiet = true}));
  const auto check = [&]() -> result<std::optional<std::string>> {
    WEIR_TRY(const auto node, c.node().get("/node"));
    if (shown.empty() && has_running_backup(c, target)) { // what it has stored so far may be safe already
      restarts.reached();
      if (!std::exchange(has_awaited_run, true))
        c.note("Waiting until the backup has read its folder.");
      const query of_jobs{{"from", node["revision"].string()}, {"kind", "queue"}};
      WEIR_CHECK(await_event(c.node(), of_jobs, max_event_wait, [](const json::value&) { return true; }));
      return std::optional<std::string>{};
    }
    WEIR_TRY(const auto name, resolve_name(c, c.argument(0), {.whole_name = true, .summary = true, .quiet = true}));
    restarts.reached();
    const auto& summary = name.answer["summary"];
    // The first head after a start has no event.
    const bool awaits_head =
        summary["provisional"].boolean() || summary["problem"]["code"].text == to_string(errc::out_of_sync);
    if (const auto& verdict = summary["verdict"].text; verdict != "in-progress" && verdict != "at-risk" && !awaits_head)
      return std::optional{verdict};
    if (shown.empty())
      c.note(std::string{"Waiting until it is safe. `weir explain` shows what for"}
             + (flush_warm_buckets(c) ? "." : ", and `weir bucket close global` packs it now."));
    if (may_get_overflow && !has_full_bucket(c)) {
      may_get_overflow = false;
      flush_warm_buckets(c);
    }
    const auto& problem = summary["problem"]["message"].text;
    const auto state = "contents: " + verdict_counts(summary) + (problem.empty() ? "." : ". " + problem);
    if (std::exchange(shown, state) != state)
      c.note(state);
    WEIR_CHECK(await_change(c, name, node["revision"].string(), awaits_head ? head_wait : max_event_wait));
    return std::optional<std::string>{};
  };
  for (;;) {
    const auto verdict = check();
    if (verdict && *verdict)
      return **verdict;
    if (!verdict && ((shown.empty() && !has_awaited_run) || !restarts.try_again(verdict.error())))
      return verdict.error();
  }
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
    return show_node_status(c);
  }
  if (c.given().has("check"))
    return fail(errc::usage, "--check covers the whole node, so it takes no name.");
  WEIR_TRY(const auto verdict, waits ? await_verdict(c) : std::string{"safe"});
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
  if (example.empty())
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
         "first wait for a running backup, and until it is safe; exits with 1 if it is lost or unprotected"},
        {"check", "", "without a name: exit with 1 if a condition is serious and not muted"}}},
      {"explain NAME[@TIME][/PATH]", "Explain what data is waiting for, and what happens next.", "photos",
       status_command::explain},
  };
}

} // namespace weir::cli
