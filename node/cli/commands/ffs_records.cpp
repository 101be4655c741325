// ffs deals, retrievals, pinned, gc: what is on record of an instance or of all, and what they hold.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/ffs_shared.hpp"
#include "node/cli/times.hpp"
#include "node/cli/units.hpp"

#include <chrono>

namespace weir::cli {

namespace {

std::int64_t now_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

/// Of one instance, or with --all the route of all.
std::string records_path(context& c, const std::string& kind) {
  return (c.given().has("all") ? "/ffs" : instance_path(c)) + "/" + kind;
}

result<query> record_query(context& c) {
  const auto& g = c.given();
  query q{{"state", g.get("state")}, {"ascending", g.has("ascending") ? "1" : ""}};
  for (const char* name : {"cid", "address"})
    for (const auto& value : g.all(name))
      q.emplace_back(name, value);
  if (g.has("since")) {
    WEIR_TRY(auto since, parse_time(g.get("since"), now_ms()));
    q.emplace_back("since", std::to_string(since));
  }
  return q;
}

std::string changed_at(const json::value& record) {
  return time_text(record["updated"].i64().value_or(0) / 1000);
}

int deal_records(context& c) {
  auto q = record_query(c);
  if (!q)
    return c.fail(q.error());
  return list_items(c, records_path(c, "deals"), *q,
                    {"CHANGED", "STATE", "ID", "PROVIDER", "SIZE", "PAID BY", "CID", "INSTANCE"},
                    [](const json::value& d) {
                      return std::vector<std::string>{changed_at(d),
                                                      d["state"].text,
                                                      d["id"].string(),
                                                      d["provider"].text,
                                                      size_text(d["paddedSize"].u64().value_or(0)),
                                                      short_cid(d["client"].text),
                                                      d["cid"].text,
                                                      d["instance"].text};
                    });
}

int retrieval_records(context& c) {
  auto q = record_query(c);
  if (!q)
    return c.fail(q.error());
  return list_items(c, records_path(c, "retrievals"), *q, {"CHANGED", "STATE", "SIZE", "PAID", "CID", "INSTANCE"},
                    [](const json::value& r) {
                      bool good = r["err"]["code"].text == "none";
                      auto state = r["pending"].boolean() ? "pending" : good ? "done" : "failed";
                      return std::vector<std::string>{
                          changed_at(r),     state,         size_text(r["bytesReceived"].u64().value_or(0)),
                          fil_of(r["paid"]), r["cid"].text, r["instance"].text};
                    });
}

int pinned_cids(context& c) {
  return list_items(c, "/ffs/pinned", {}, {"CID", "INSTANCE", "HELD AS", "SINCE"}, [](const json::value& p) {
    return std::vector<std::string>{p["cid"].text, p["instance"].text, p["staged"].boolean() ? "staged" : "hot",
                                    time_text(p["since"].i64().value_or(0) / 1000)};
  });
}

int collect_staged(context& c) {
  auto body = c.given().has("older-than") ? one_member("olderThan", c.given().get("older-than")) : "{}";
  auto gone = c.node().send("POST", "/ffs/gc", body);
  if (!gone)
    return c.fail(gone.error());
  for (const auto& id : (*gone)["items"].items)
    c.json() ? c.object(one_member("cid", id.text)) : c.line(id.text);
  if (!c.json() && (*gone)["items"].items.empty())
    c.note("Nothing was staged for so long that no job needs.");
  return 0;
}

} // namespace

std::vector<command> ffs_record_commands() {
  const option all{"all", "", "of all instances (operator)"};
  const option of_cid{"cid", "CID", "only of this CID; may be repeated", true};
  const option since{
      "since", "TIME",
      "what changed then or later, the oldest change first: a feed that goes on at `updated` of the last "
      "record, which comes again; a date, milliseconds since 1970, or how long ago, as in 2h"};
  const option ascending{"ascending", "", "the oldest change first"};
  return {
      {"ffs deals",
       "",
       "List the records of an instance's deals, the newest change first.",
       "weir ffs deals --state active",
       {instance_option,
        all,
        of_cid,
        {"address", "ADDRESS", "only those that this address pays; may be repeated", true},
        {"state", "STATE", "all, pending, active or failed", false, {"all", "pending", "active", "failed"}},
        since,
        ascending,
        limit_option},
       0,
       0,
       deal_records},
      {"ffs retrievals",
       "",
       "List what was brought back from providers, the newest change first.",
       "weir ffs retrievals --since 2d",
       {instance_option,
        all,
        of_cid,
        {"state", "STATE", "all, pending, done or failed", false, {"all", "pending", "done", "failed"}},
        since,
        ascending,
        limit_option},
       0,
       0,
       retrieval_records},
      {"ffs pinned",
       "",
       "List what instances hold, staged or hot (operator).",
       "weir ffs pinned",
       {},
       0,
       0,
       pinned_cids},
      {"ffs gc",
       "",
       "Remove what was staged and no job needs (operator).",
       "weir ffs gc --older-than 2d",
       {{"older-than", "DURATION", "staged so long ago; an hour otherwise, 0 is all"}},
       0,
       0,
       collect_staged},
  };
}

} // namespace weir::cli
