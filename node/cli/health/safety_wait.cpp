#include "node/cli/health/safety_wait.hpp"

#include "node/cli/collections/snapshot_commands.hpp"
#include "node/cli/patience.hpp"
#include "node/cli/recovery/vault_commands.hpp"
#include "node/cli/store/wait.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"
#include "node/cli/support/run_headline.hpp"

namespace weir::cli {

namespace safety_wait {

/// The first head after a start has no event. A run that becomes safe has: `collection.changed`.
constexpr std::chrono::milliseconds eventless_wait{1000};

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
         {"entry", "collection", "piece", "chain", "risk", "warm", "store", "vault", "dataset", "bucket.problem",
          "content.active", "content.degraded", "content.failed", "content.problem", "content.lost", "content.changed",
          "content.offloaded", "content.restored", "content.wanted"})
      filter.emplace_back("kind", kind);
    return await_event(c.node(), filter, timeout, matters);
  }
  return await_event(c.node(), {{"from", from}}, timeout, matters);
}

/// Whether a job that does not watch its folder is storing it in the collection, or is about to.
bool has_running_backup(context& c, const resolved_name& name) {
  if (name.kind != "collection" || !name.time.empty())
    return false;
  const auto jobs = c.node().get("/queue/jobs").value_or({}); // not every key may list them
  return std::ranges::any_of(jobs["items"].items, [&](const json::value& job) {
    return job["target"].text == name.name && is_backup_running(job);
  });
}

/// Whether a full bucket is being packed. It can leave contents to its successor, which a flush then closes.
bool has_full_bucket(context& c) {
  const auto buckets = c.node().get("/buckets?state=init&limit=1000").value_or({});
  return std::ranges::any_of(buckets["items"].items, [](const json::value& b) {
    return b["ready"].text == "size" && b["problem"]["code"].text == "none";
  });
}

/// Empty if some vault can take data.
std::string trouble_of_vaults(context& c) {
  std::vector<std::string> troubles;
  for (const auto& vault : read_vaults(c).items) {
    if (vault["problem"]["message"].text.empty())
      return {};
    troubles.push_back(fill("Vault {name}: {problem.message}", vault));
  }
  return join_with(troubles, " ");
}

class waiter {
public:
  waiter(context& c, std::string text, resolved_name target)
      : c_{c}, text_{std::move(text)}, target_{std::move(target)} {}

  result<std::string> run() {
    for (;;) {
      const auto verdict = step();
      if (verdict && *verdict)
        return **verdict;
      if (!verdict && (shown_.empty() || !restarts_.try_again(verdict.error())))
        return verdict.error();
    }
  }

private:
  using outcome = result<std::optional<std::string>>;

  void show(const std::string& state) {
    if (std::exchange(shown_, state) != state)
      c_.note(state);
  }

  outcome step() {
    WEIR_TRY(const auto node, c_.node().get("/node"));
    const auto from = node["revision"].string();
    if (!has_begun_ && has_running_backup(c_, target_)) { // what it has stored so far may be safe already
      restarts_.reached();
      show("Waiting until the backup has read its folder.");
      const query of_jobs{{"from", from}, {"kind", "queue"}};
      WEIR_CHECK(await_event(c_.node(), of_jobs, max_event_wait, [](const json::value&) { return true; }));
      return std::optional<std::string>{};
    }
    if (!has_begun_ && read_last_runs(c_, target_)["running"].boolean()) {
      constexpr std::chrono::seconds silence{5}; // a sync that is killed sends no event
      restarts_.reached();
      show("Waiting until the sync has ended.");
      const query of_runs{{"from", from}, {"kind", "collection"}};
      WEIR_CHECK(await_event(c_.node(), of_runs, silence, [](const json::value&) { return true; }));
      return std::optional<std::string>{};
    }
    if (!std::exchange(has_begun_, true))
      awaited_run_ = read_run_safety(c_, target_)["newest"]["number"].u64().value_or(0);
    WEIR_TRY(const auto name, resolve_name(c_, text_, {.whole_name = true, .summary = true, .quiet = true}));
    restarts_.reached();
    const auto& summary = name.answer["summary"];
    const auto& verdict = summary["verdict"].text;
    const bool awaits_head =
        summary["provisional"].boolean() || summary["problem"]["code"].text == to_string(errc::out_of_sync);
    if (!awaits_head && (verdict == "lost" || verdict == "unprotected"))
      return std::optional{verdict};
    if (verdict == "in-progress" && node["network"].text == "none" && !node["needsVault"].boolean()
        && node["chain"]["problem"]["code"].text == to_string(errc::no_network)) {
      c_.note("The node has neither a vault nor a network, so nothing can become safe. `weir vault add` adds a vault.");
      return std::optional<std::string>{"unprotected"};
    }
    const bool has_safe_files = (verdict == "safe" || is_moment_safe()) && !awaits_head;
    WEIR_TRY(const bool is_waiting, has_safe_files ? awaits_run() : result<bool>{true});
    if (!is_waiting)
      return std::optional<std::string>{"safe"};
    flush();
    auto problem = summary["problem"]["message"].text;
    if (problem.empty() && node["needsVault"].boolean())
      problem = trouble_of_vaults(c_);
    show(has_safe_files ? "The files are safe. Waiting until the run's names and deletions are too."
                        : "contents: " + verdict_counts(summary) + (problem.empty() ? "." : ". " + problem));
    const bool may_sync = has_safe_files && node["needsVault"].boolean() && !has_synced_;
    const auto began = std::chrono::steady_clock::now();
    WEIR_CHECK(
        await_change(c_, name, from, awaits_head || !has_flushed_ || may_sync ? eventless_wait : max_event_wait));
    if (may_sync && std::chrono::steady_clock::now() - began >= eventless_wait)
      sync_vaults();
    return std::optional<std::string>{};
  }

  /// After many runs in one hour, a vault writes its next catalog only on request.
  void sync_vaults() {
    has_synced_ = true;
    for (const auto& vault : read_vaults(c_).items)
      if (vault["state"].text != "absent") // a key that may not ask waits for the catalog's interval
        std::ignore = c_.node().send("POST", "/vaults/" + coded(vault["name"].text) + "/sync", "{}");
  }

  /// Whether the files that the collection had at the first call are safe.
  bool is_moment_safe() {
    if (target_.kind != "collection" || !target_.time.empty())
      return false;
    const auto answer =
        c_.node().get(target_.route() + "/moment" + query_text({{"path", target_.path}, {"moment", moment_}}));
    if (answer)
      moment_ = (*answer)["moment"].text;
    return answer && (*answer)["safe"].boolean();
  }

  result<bool> awaits_run() {
    if (awaited_run_ == 0)
      return false;
    WEIR_TRY(const auto runs, c_.node().get(target_.route() + "/safe-run" + query_text({{"path", target_.path}})));
    return runs["expected"].boolean() && runs["safe"]["number"].u64().value_or(0) < awaited_run_;
  }

  void flush() {
    if (target_.kind == "dataset") // a rescan job can collect more at any time; a read-only key cannot end that
      std::ignore = c_.node().send("POST", "/datasets/" + coded(target_.id) + "/flush");
    const auto closed = has_flushed_ ? result<bool>{false} : flush_warm_buckets(c_);
    has_flushed_ = closed.ok();
    if (!std::exchange(has_explained_, true))
      c_.note(
          "Waiting until it is safe. `weir explain " + text_ + "` shows what for"
          + (closed.value_or(true) || target_.kind == "dataset" || read_run_safety(c_, target_)["expected"].boolean()
                 ? "."
                 : ", and `weir bucket close global` packs it now."));
    if (has_flushed_ && may_get_overflow_ && !has_full_bucket(c_))
      may_get_overflow_ = !flush_warm_buckets(c_).ok();
  }

  context& c_;
  std::string text_;
  resolved_name target_;
  patience restarts_{[this](const std::string& text) { c_.note(text); }};
  std::string shown_, moment_;
  std::uint64_t awaited_run_ = 0;
  bool has_begun_ = false, has_flushed_ = false, has_explained_ = false, has_synced_ = false, may_get_overflow_ = true;
};

} // namespace safety_wait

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

result<std::string> await_safety(context& c, const std::string& name) {
  WEIR_TRY(auto target, resolve_name(c, name, {.whole_name = true, .quiet = true}));
  WEIR_TRY(const auto verdict, safety_wait::waiter(c, name, target).run());
  const auto run = read_last_runs(c, target)["incompleteRun"];
  return run["isBackup"].boolean() && run["state"].text == "failed" ? "failed" : verdict;
}

} // namespace weir::cli
