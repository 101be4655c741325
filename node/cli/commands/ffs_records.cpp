// ffs deals, retrievals, pinned, gc: what is on record of an instance or of all, and what they hold.
#include "node/cli/commands/ffs_shared.hpp"
#include "node/cli/units.hpp"

#include <chrono>

namespace weir::cli {

namespace {

/// Of one instance, or with --all the route of all.
api_output as_records(const std::vector<column>& columns) {
  return [columns](context& c, const api_request& request) {
    const auto path = c.given().has("all") ? "/ffs" + request.path.substr(request.path.rfind('/')) : request.path;
    return list_all(c, {{path, request.parameters}}, columns);
  };
}

std::string retrieval_state(const json::value& r) {
  return r["pending"].boolean() ? "pending" : r["err"]["code"].text == "none" ? "done" : "failed";
}

result<int> collect_staged(context& c, const api_request& request) {
  const bool dry_run = c.given().has("dry-run");
  WEIR_TRY(const auto age, parse_duration(c.given().get("older-than", "1h")));
  const auto before =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds{1} - age * epoch_seconds * 1000;
  WEIR_TRY(auto gone, dry_run ? json::value{} : request.send(c));
  auto ids = gone["items"].items;
  std::uint64_t staged = 0, hot = 0;
  WEIR_CHECK(c.node().each("/ffs/pinned", {}, [&](const json::value& p) {
    if (dry_run && p["staged"].boolean() && p["since"].i64().value_or(0) <= before)
      ids.push_back(p["cid"]);
    else
      ++(p["staged"].boolean() ? staged : hot);
    return true;
  }));
  for (const auto& id : ids)
    c.json() ? c.object(one_member("cid", id.text)) : c.line(id.text);
  c.note((dry_run ? "Would remove " : "Removed ") + counted(ids.size(), "staged CID")
         + (dry_run ? ", except those that a job needs" : "") + ". Left: " + std::to_string(staged) + " staged, "
         + std::to_string(hot) + " hot.");
  return 0;
}

} // namespace

std::vector<command> ffs_record_commands() {
  const option of_cid{"cid", "CID", "filter by CID", true};
  const option since{"since", "TIME",
                     "list changes from this time on, oldest first; to continue, pass the last record's `updated`"};
  const option ascending{"ascending", "", "list the oldest change first"};
  return {
      api_command("ffs deals", "GET /ffs/instances/{instance}/deals",
                  "List an instance's deals, most recently changed first.", "--state active",
                  as_records({{"CHANGED", "{updated:time}"},
                              {"STATE", "{state}"},
                              {"ID", "{id}"},
                              {"PROVIDER", "{provider}"},
                              {"SIZE", "{paddedSize:size}"},
                              {"PAID BY", "{client:short}"},
                              {"CID", "{cid}"},
                              {"INSTANCE", "{instance}"}}),
                  {all_instances_option,
                   of_cid,
                   {"address", "ADDRESS", "filter by paying address", true},
                   {"state", "STATE", "filter by state", false, {"all", "pending", "active", "failed"}},
                   since,
                   ascending,
                   limit_option}),
      api_command("ffs retrievals", "GET /ffs/instances/{instance}/retrievals",
                  "List an instance's retrievals from providers, most recently changed first.", "--since 2d",
                  as_records({{"CHANGED", "{updated:time}"},
                              {"STATE", retrieval_state},
                              {"SIZE", "{bytesReceived:size}"},
                              {"PAID", "{paid:fil}"},
                              {"CID", "{cid}"},
                              {"INSTANCE", "{instance}"}}),
                  {all_instances_option,
                   of_cid,
                   {"state", "STATE", "filter by state", false, {"all", "pending", "done", "failed"}},
                   since,
                   ascending,
                   limit_option}),
      api_command("ffs pinned", "GET /ffs/pinned", "List the staged and hot data of all instances (operator only).", "",
                  as_table({{"CID", "{cid}"},
                            {"INSTANCE", "{instance}"},
                            {"HELD AS", [](const json::value& p) { return p["staged"].boolean() ? "staged" : "hot"; }},
                            {"SINCE", "{since:time}"}})),
      api_command("ffs gc", "POST /ffs/gc", "Remove staged data that no job needs (operator only).", "--older-than 2d",
                  collect_staged,
                  {{"older-than", "DURATION", "minimum age of the data; 0 removes all (default: 1h)"}, dry_run_option}),
  };
}

} // namespace weir::cli
