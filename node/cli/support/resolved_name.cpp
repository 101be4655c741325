#include "node/cli/support/resolved_name.hpp"

#include "actors/model/collections/expiry_rules.hpp"
#include "adapters/http/url.hpp"
#include "messages/types/cid_text.hpp"
#include "node/cli/local_dates.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/shared.hpp"

#include <algorithm>
#include <chrono>

namespace weir::cli {

namespace {

/// Whether the rules of a collection allow the removal of a version that was current at `time`.
bool may_have_pruned(const json::value& collection, unix_ms time) {
  const auto count = [&](const char* name) { return static_cast<std::uint32_t>(collection[name].u64().value_or(0)); };
  const retention_rule rule{count("keepLast"),
                            count("keepHourly"),
                            count("keepDaily"),
                            count("keepWeekly"),
                            count("keepMonthly"),
                            count("keepYearly"),
                            collection["keepWithin"].u64().value_or(0)};
  const auto removes_versions = [](const json::value& lifecycle) {
    return lifecycle["noncurrentDays"].u64().value_or(0) > 0 || lifecycle["newerNoncurrent"].u64().value_or(0) > 0;
  };
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1};
  if (time.value >= now)
    return false;
  // The version that was current for the shortest time is the first to go.
  return (!rule.keeps_all() && collections::retention_end(rule, time, unix_ms{time.value + 1}).value <= now)
         || std::ranges::any_of(collection["lifecycle"].items, removes_versions);
}

/// A path whose versions were all removed leaves no trace, so only the rules can tell that files may be missing.
void warn_of_missing_versions(context& c, const resolved_name& name) {
  const auto found = c.node().get(name.route());
  if (found && found->has("warning"))
    c.note("warning: " + (*found)["warning"].text);
  if (found && (*found)["versioning"].text != "on")
    c.note("warning: the collection does not keep versions, so files that were changed or deleted since are missing.");
  else if (found && may_have_pruned(*found, unix_ms{name.answer["time"].i64().value_or(0)}))
    c.note("warning: the collection's rules do not keep every version of that time, so files that were changed or "
           "deleted since may be missing.");
}

} // namespace

std::string resolved_name::route() const {
  return is_dag() ? "/contents/" + coded(dag_id()) : (kind == "dataset" ? "/datasets/" : "/collections/") + coded(id);
}

std::string resolved_name::label() const {
  return (name.empty() ? id : name) + (path.empty() ? "" : "/") + path;
}

result<resolved_name> resolve_name(context& c, const std::string& text, const name_rules& rules) {
  if (text.empty())
    return fail(errc::usage, "The name is empty.");
  const auto flag = [](bool is_set) { return std::string{is_set ? "1" : ""}; };
  const auto utc_offset = utc_offset_of_name(text);
  const query parameters{{"name", text},
                         {"utcOffset", utc_offset == 0 ? "" : std::to_string(utc_offset)},
                         {"prefer", rules.prefer},
                         {"wholeName", flag(rules.whole_name)},
                         {"owner", c.given().get("owner")},
                         {"own", flag(rules.own)},
                         {"exact", flag(rules.exact)},
                         {"summary", flag(rules.summary)},
                         {"cost", flag(rules.cost)},
                         {"parts", flag(rules.parts)},
                         {"names", flag(rules.names)}};
  const auto answer = c.node().get("/resolve" + query_text(parameters));
  if (!answer && answer.error().code == errc::not_found && !rules.quiet)
    WEIR_CHECK(check_is_no_local_path(c, text));
  if (!answer)
    return answer.error();
  const auto& a = *answer;
  const auto path = a.has("encodedPath") ? http::percent_decode(a["encodedPath"].text).value_or("") : a["path"].text;
  resolved_name found{a["kind"].text, a["id"].text, a["name"].text, a["cid"].text, path, a["time"].string(), a};
  found.is_by_id = strip_ipfs_prefix(text).starts_with(found.id);
  if (!rules.quiet)
    for (const auto& other : a["others"].items)
      c.note(fill("note: using the {kind} '{name}'.", a) + fill(" For the {kind} of that name, give {id}.", other));
  if (!rules.quiet && found.kind == "collection" && !found.time.empty() && !a.has("run"))
    warn_of_missing_versions(c, found);
  return found;
}

status each_collection_entry(context& c, const resolved_name& name, bool recursive,
                             const std::function<void(const json::value&)>& visit,
                             const std::function<bool()>& should_stop) {
  const auto time = json::parse(name.time).value_or({}).i64().value_or(0);
  std::uint64_t count = 0, outdated = 0;
  const auto take = [&](const json::value& entry) {
    const auto replaced = entry["replaced"].i64().value_or(0);
    outdated += replaced > 0 && replaced <= time ? 1 : 0;
    ++count;
    visit(entry);
    return !should_stop || !should_stop();
  };
  const query at{{"path", name.path}, {"asOf", name.time}};
  auto listing = at;
  listing.emplace_back("recursive", recursive ? "1" : "");
  WEIR_CHECK(c.node().each(name.route() + "/entries", listing, take));
  status found;
  if (count == 0 && !name.path.empty()) {
    const auto file = c.node().get(name.route() + "/entry" + query_text(at));
    if (file)
      take(*file);
    else
      found = file.error();
  }
  if (outdated > 0 && !(should_stop && should_stop()))
    c.note("warning: the versions of that time are no longer kept for " + counted(outdated, "path")
           + ", so older ones are used.");
  return found;
}

} // namespace weir::cli
