#include "node/cli/collections/snapshot_commands.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/times.hpp"
#include "node/cli/recovery/vault_api.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/run_headline.hpp"
#include "node/cli/support/shared.hpp"

#include <map>

namespace weir::cli {

namespace snapshot_command {

/// With milliseconds, so that it selects exactly what the run left. Empty for an unfinished run.
std::string selecting_time(const json::value& run) {
  const auto ms = run["ended"].i64().value_or(0);
  return ms == 0 ? "" : format_utc(ms / 1000, "%Y-%m-%dT%H:%M:%S.") + std::to_string(1000 + ms % 1000).substr(1) + "Z";
}

std::string source_text(const json::value& run) {
  return (run["host"].text.empty() ? "" : run["host"].text + ":") + run["source"].text
         + (run["folder"].text.empty() ? "" : " to " + run["folder"].text);
}

result<resolved_name> resolve_collection(context& c, const std::string& text) {
  WEIR_TRY(auto name, resolve_name(c, text, {.prefer = "collection"}));
  if (name.kind != "collection")
    return fail(errc::usage, "This command needs a collection. `weir verify NAME DIR` compares with a local folder.",
                text);
  return name;
}

/// Null where it is not known: before the run's files are packed, and for a very large collection.
void add_added_sizes(context& c, const resolved_name& name, std::vector<json::value>& runs) {
  const auto found = c.node().get(name.route() + "/run-additions").value_or({});
  std::map<std::string, json::value> sizes;
  for (const auto& each : found["runs"].items)
    sizes[each["number"].text] = each["addedSize"];
  for (auto& run : runs)
    member_at(run, "addedSize") = json::value{sizes[run["number"].text]};
}

result<int> list_runs(context& c) {
  WEIR_TRY(const auto name, resolve_collection(c, c.argument(0)));
  if (!name.time.empty() || !name.path.empty())
    return fail(errc::usage, "Give the collection without a time or a path.", c.argument(0));
  std::vector<json::value> runs;
  WEIR_CHECK(c.node().each(name.route() + "/runs", {}, [&runs](const json::value& run) {
    const auto time = selecting_time(run);
    member_at(runs.emplace_back(run), "time") = time.empty() ? json::value{} : json_string(time);
    return true;
  }));
  std::ranges::reverse(runs);
  add_added_sizes(c, name, runs);
  const auto safety = read_run_safety(c, name);
  for (auto& run : runs) {
    member_at(run, "newestSafe") = {json::value::kind::boolean, run["number"].u64() == safety["safe"]["number"].u64()};
    auto selecting = run["time"].is_null()
                         ? json::value{}
                         : json_string((name.is_by_id ? name.id : name.name) + "@" + run["time"].text);
    member_at(run, "name") = std::move(selecting);
  }
  if (c.json()) {
    for (const auto& run : runs)
      c.object(run);
    return 0;
  }
  const auto time = [](const json::value& run) { return run["time"].is_null() ? "-" : run["time"].text; };
  const auto state = [](const json::value& run) {
    return run["state"].text + (run["thinned"].boolean() && run["state"].text != "thinned" ? ", thinned" : "")
           + (run["newestSafe"].boolean() ? ", safe" : "");
  };
  const auto added = [](const json::value& run) {
    return run["addedSize"].is_null() ? "-" : fill("{addedSize:size}", run);
  };
  print_table(c,
              {{"TIME", time},
               {"STARTED", "{started:minute}"},
               {"STATE", state},
               {"SENT", "{files}"},
               {"SIZE", "{bytes:size}"},
               {"UNCHANGED", "{unchanged}"},
               {"DELETED", "{deleted}"},
               {"FAILED", "{failed}"},
               {"ADDED", added},
               {"SOURCE", source_text},
               {"NAME", [](const json::value& run) { return shell_word(run["name"].text); }}},
              runs);
  if (const auto headline = run_headline(safety); !headline.empty())
    c.line(headline);
  if (std::ranges::any_of(runs, [](const json::value& run) { return run["thinned"].boolean(); }))
    c.note("A thinned run cannot be restored whole: the retention rules have removed some of its files.");
  WEIR_TRY(const auto settings, c.node().get(name.route() + "/settings"));
  if (runs.size() > 1 && settings["versioning"].text != "on")
    c.note("The collection keeps no versions, so files that were replaced or deleted cannot be restored. Pass "
           "--versions to `weir sync`.");
  return 0;
}

/// What `diff` compares of an entry.
struct compared_entry {
  std::string cid, attributes;
  std::uint64_t size = 0;
  bool is_link = false;

  /// A folder's time changes with its files, so it does not count.
  static compared_entry of(const json::value& e) {
    const auto mtime = e["path"].text.ends_with('/') ? std::string{} : e["metadata"]["x-amz-meta-mtime"].text;
    return {e["cid"].text, mtime + " " + e["mode"].dump() + e["metadata"]["x-amz-meta-weir-attributes"].text,
            e["size"].u64().value_or(0), e["symlink"].boolean()};
  }
  bool has_bytes_of(const compared_entry& other) const { return is_link == other.is_link && cid == other.cid; }
};

struct path_change {
  std::string change;
  std::uint64_t size = 0;
};

/// Visits each entry with its path below the name's. Returns false if the path did not exist at that time.
result<bool> each_compared(context& c, const resolved_name& name,
                           const std::function<void(std::string, compared_entry)>& visit) {
  const auto listed = each_collection_entry(c, name, true, [&](const json::value& e) {
    const auto& path = e["path"].text;
    const auto below = path.substr(std::min(path.size(), name.path.empty() ? 0 : name.path.size() + 1));
    visit(below.empty() ? (path.ends_with('/') ? "./" : ".") : below, compared_entry::of(e));
  });
  if (!listed && listed.error().code != errc::not_found)
    return listed.error();
  return listed.ok();
}

result<std::map<std::string, path_change>> find_changes(context& c, const resolved_name& from,
                                                        const resolved_name& to) {
  std::map<std::string, compared_entry> before;
  std::map<std::string, path_change> changes;
  const auto remember = [&before](std::string path, compared_entry entry) {
    before.emplace(std::move(path), std::move(entry));
  };
  const auto compare = [&](const std::string& path, const compared_entry& entry) {
    const auto old = before.extract(path);
    if (!old)
      changes[path] = {"added", entry.size};
    else if (!entry.has_bytes_of(old.mapped()))
      changes[path] = {"modified", entry.size};
    else if (entry.attributes != old.mapped().attributes)
      changes[path] = {"metadata", entry.size};
  };
  WEIR_TRY(const bool had_path, each_compared(c, from, remember));
  WEIR_TRY(const bool has_path, each_compared(c, to, compare));
  if (!had_path && !has_path)
    return fail(errc::not_found, "Neither side has files at this path and time.", to.label());
  for (const auto& [path, entry] : before)
    changes[path] = {"removed", entry.size};
  return changes;
}

result<int> diff(context& c) {
  WEIR_TRY(const auto from, resolve_collection(c, c.argument(0)));
  WEIR_TRY(const auto to, resolve_collection(c, c.argument(1)));
  WEIR_TRY(const auto changes, find_changes(c, from, to));
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [path, found] : changes) {
    ++counts[found.change];
    auto line = found.change;
    line.resize(10, ' ');
    c.print(json::object({{"change", found.change}, {"path", path}, {"size", found.size}}),
            line.append(printable(path)));
  }
  if (!c.json())
    c.note(std::to_string(counts["added"]) + " added, " + std::to_string(counts["removed"]) + " removed, "
           + std::to_string(counts["modified"]) + " modified, " + std::to_string(counts["metadata"])
           + " with other metadata");
  return 0;
}

} // namespace snapshot_command

json::value read_last_runs(context& c, const resolved_name& name) {
  if (name.kind != "collection" || !name.time.empty())
    return {};
  return c.node().get(name.route() + "/last-runs" + query_text({{"path", name.path}})).value_or({});
}

json::value read_run_safety(context& c, const resolved_name& name) {
  if (name.kind != "collection" || !name.time.empty())
    return {};
  return c.node().get(name.route() + "/safe-run" + query_text({{"path", name.path}})).value_or({});
}

void print_last_runs(context& c, const json::value& runs) {
  using snapshot_command::source_text;
  const auto &complete = runs["lastCompleteRun"], &other = runs["incompleteRun"];
  if (complete.is_object())
    c.line(printable("  sync      last complete at " + snapshot_command::selecting_time(complete) + ", from "
                     + source_text(complete)));
  const auto& state = other["state"].text;
  for (const auto& note : (state == "partial" ? other : complete)["notes"].items)
    c.line(printable("  note      " + note.text));
  if (!other.is_object())
    return;
  if (runs["running"].boolean() && state == "unfinished")
    return c.line(printable(fill("  sync      running since {started:minute}, from ", other) + source_text(other)));
  const auto outcome = state == "unfinished" ? " did not finish, or is still running. Files may be missing."
                       : state == "failed"
                           ? " did not finish: " + other["problem"].text
                           : " could not store " + counted(other["failed"].u64().value_or(0), "path") + ".";
  c.line(
      printable(fill("  sync      Warning: the run of {started:minute} from ", other) + source_text(other) + outcome));
  for (const auto& failure : other["failures"].items)
    c.line(printable(fill("            {path}: {message}", failure)));
}

std::vector<command> snapshot_commands() {
  return {with_vault_option(
              {"snapshots COLLECTION",
               "List the runs of `weir sync` and of folder jobs, each with the NAME that `weir get` takes for it.",
               "photos", snapshot_command::list_runs}),
          {"diff OLD NEW", "List the files that differ between two states of a collection. Each is NAME[@TIME][/PATH].",
           "photos@2026-11-01 photos", snapshot_command::diff}};
}

} // namespace weir::cli
