// ffs deals, retrievals, pinned, gc: what is on record of an instance or of all, and what they hold.
#include "messages/types/units.hpp"
#include "node/cli/ffs/ffs_shared.hpp"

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
  return {
      api_command(
          "ffs deals", "ffs.deals.list", "--state active",
          as_records({{"CHANGED", "{updated:time}"},
                      {"STATE", "{state}"},
                      {"ID", "{id}"},
                      {"PROVIDER", "{provider}"},
                      {"SIZE", "{copy.size:size}"},
                      {"PRICE", "{copy.priceText}"},
                      {"PAID BY", "{client:short}"},
                      {"CID", "{cid}"},
                      {"INSTANCE", "{instance}"}}),
          {all_instances_option, {"state", "STATE", "filter by state", false, {"all", "pending", "active", "failed"}}}),
      api_command(
          "ffs retrievals", "ffs.retrievals.list", "--since 2d",
          as_records({{"CHANGED", "{updated:time}"},
                      {"STATE", retrieval_state},
                      {"SIZE", "{bytesReceived:size}"},
                      {"PAID", "{paid:fil}"},
                      {"CID", "{cid}"},
                      {"INSTANCE", "{instance}"}}),
          {all_instances_option, {"state", "STATE", "filter by state", false, {"all", "pending", "done", "failed"}}}),
      api_command("ffs pinned", "ffs.pinned", "",
                  as_table({{"CID", "{cid}"},
                            {"INSTANCE", "{instance}"},
                            {"HELD AS", [](const json::value& p) { return p["staged"].boolean() ? "staged" : "hot"; }},
                            {"SINCE", "{since:time}"}})),
      api_command("ffs gc", "ffs.gc", "--older-than 2d", collect_staged, {dry_run_option}),
  };
}

} // namespace weir::cli
