// weir rep, and the commands for single deals, tracked clients and provider metrics.
#include "messages/types/text.hpp"
#include "node/cli/datasets/commands.hpp"
#include "node/cli/filecoin/encryption.hpp"
#include "node/cli/support/api_command.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace weir::cli {

namespace rep_commands {

void print_status(context& c, const json::value& r) {
  if (c.json())
    return c.object(r);
  c.line(fill(r["path"].text.empty() ? "{id}  data set {datasetId}" : "{id}  {path}", r));
  c.line(fill("state     {state}", r));
  c.line("verdict   " + verdict_text(r));
  if (r["problem"]["code"].text != "none")
    c.line(fill("problem   {problem.message}", r));
  if (r.has("storage"))
    c.line(fill("storage   {storage}", r));
  if (!r["criteria"].text.empty())
    c.line("criteria  " + r["criteria"].text);
  c.line(fill("CARs      {completed} of {total} have {minReplicas} replicas, {inProgress} in progress", r));
  c.line(fill("deals     {activeDeals} active, {pendingDeals} pending", r)
         + (r["maxDeals"].text == "0" ? "" : fill(", at most {maxDeals}", r)));
  if (const auto allowed = r["allowedPieces"].items.size(); allowed > 0)
    c.line("allowed   only " + counted(allowed, "piece"));
  constexpr std::size_t shown = 10;
  const auto& skipped = r["skippedPaths"].items;
  if (r["skipped"].text != "0")
    c.line(fill("skipped   {skipped}", r) + (skipped.size() > shown ? "; --json names more" : ""));
  for (std::size_t i = 0; i < std::min(shown, skipped.size()); ++i)
    c.line(fill("          {path}: {reason}", skipped[i]));
}

result<int> watch(context& c, const std::string& id) {
  std::string last;
  const auto show = [&](const json::value& r) {
    const auto line =
        fill("{completed} of {total} CARs, {activeDeals} deals active, {pendingDeals} pending. {problem.message}", r);
    if (std::exchange(last, line) != line && !c.json())
      c.note(line);
    // What a rescan job has collected would keep the replication active for days. A read-only key cannot end that.
    if (r["state"].text == "active" && r["pendingDeals"].text == "0" && !r["datasetId"].text.empty())
      std::ignore = c.node().send("POST", "/datasets/" + coded(r["datasetId"].text) + "/flush");
    return r["state"].text != "active";
  };
  const auto path = "/replications/" + coded(id);
  WEIR_CHECK(follow_resource(c, path + "?brief=true", {{"kind", "replication"}}, show));
  WEIR_TRY(const auto r, c.node().get(path));
  print_status(c, r);
  if (r["state"].text == "failed")
    return fail(errc_from_name(r["problem"]["code"].text), r["problem"]["message"].text);
  return r["state"].text == "completed" ? 0 : 1;
}

void make_absolute(context& c, api_request& request, const char* option, const char* field) {
  if (std::error_code code; !c.given().get(option).empty())
    member_at(request.body, field) = json_string(std::filesystem::absolute(c.given().get(option), code).string());
}

/// The CIDs may be separated by commas, spaces or line ends. An empty --allowed-pieces allows all.
status list_allowed_pieces(context& c, api_request& request) {
  auto text = join_with(c.given().all("allowed-pieces"), " ");
  if (c.given().has("allowed-pieces-file")) {
    WEIR_TRY(const auto lines, read_user_file(c.given().get("allowed-pieces-file")));
    WEIR_TRY(const auto decoded, decode_text(lines));
    if (decoded.find_first_not_of(", \t\r\n") == std::string::npos)
      return fail(errc::usage, "--allowed-pieces-file names no piece.", c.given().get("allowed-pieces-file"));
    text += " " + decoded;
  } else if (!c.given().has("allowed-pieces")) {
    return {};
  }
  std::ranges::replace(text, ',', ' ');
  auto& list = member_at(request.body, "allowedPieces") = {json::value::kind::array};
  std::istringstream words{text};
  for (std::string word; words >> word;)
    list.items.push_back(json_string(word));
  return {};
}

/// Prints `accepted`, or the status if that is empty. With --watch, follows the replication instead.
api_output then_watch(std::string accepted, std::string state = {}) {
  return [accepted = std::move(accepted), state = std::move(state)](context& c, api_request request) -> result<int> {
    make_absolute(c, request, "path", "path");
    WEIR_CHECK(list_allowed_pieces(c, request));
    if (!state.empty())
      member_at(request.body, "state") = json_string(state);
    WEIR_TRY(const auto r, request.send(c));
    if (!c.json() && !accepted.empty())
      c.line(fill(accepted, r));
    for (const char* name : {"client", "duration", "start-delay"})
      if (r["storage"].text == "warm" && c.given().has(name))
        c.note("--" + std::string{name} + " does not apply: the copies go to warm storage, which the node rents.");
    if (c.given().has("watch"))
      return watch(c, r["id"].text);
    if (c.json() || accepted.empty())
      print_status(c, r);
    return 0;
  };
}

result<int> remove(context& c) {
  const auto path = "/replications/" + coded(c.argument(0));
  WEIR_TRY(const auto r, c.node().get(path));
  if (!c.given().has("dry-run"))
    WEIR_CHECK(c.node().send("DELETE", path));
  return report_removal(c, r["id"].text, "the replication",
                        {"its CARs", "its market deals, until they end",
                         "its warm copies, until the node has read the CARs or their source (see `weir store held`)"});
}

bool is_live(const json::value& deal) {
  const auto& state = deal["state"].text;
  return state != "rejected" && state != "failed" && state != "slashed" && state != "expired";
}

std::string live_deals(const json::value& car) {
  std::vector<std::string> deals;
  for (const auto& deal : car["deals"].items)
    if (is_live(deal))
      deals.push_back(fill("{provider}:{state}", deal));
  return join_with(deals, " ");
}

/// The only field of the CSV that can need quotes.
std::string file_name_field(const json::value& car, const json::value& deal) {
  const auto& name = car["file"].text;
  if (name.find_first_of(",\"\r\n") == std::string::npos)
    return name.empty() ? deal["label"].text + ".car" : name;
  std::string quoted = "\"";
  for (const char letter : name)
    quoted.append(letter == '"' ? 2 : 1, letter);
  return quoted + "\"";
}

result<int> csv(context& c) {
  const auto provider = c.given().get("provider");
  if (!c.json())
    c.line("provider,deal_uuid,proposal_cid,client,filename,data_cid,piece_cid,piece_size,start_epoch,state");
  WEIR_CHECK(c.node().each("/replications/" + coded(c.argument(0)) + "/cars", {}, [&](const json::value& car) {
    for (const auto& deal : car["deals"].items)
      if ((c.given().has("all") || deal["state"].text == "proposed")
          && (provider.empty() || provider.substr(1) == deal["provider"].text.substr(1)))
        c.print(deal, fill("{provider},{uuid},{proposal},{client},", deal) + file_name_field(car, deal)
                          + fill(",{label},{piece},{paddedSize},{start},{state}", deal));
    return true;
  }));
  return 0;
}

result<int> propose(context& c, api_request request) {
  make_absolute(c, request, "key-path", "keyPath");
  return as_line("{uuid}  {proposal}")(c, request);
}

result<int> lookup(context& c) {
  auto criteria = c.given().get("criteria");
  if (c.given().has("id")) {
    WEIR_TRY(const auto ids, parse_providers(split_provider_list(c.given().get("id"))));
    if (!criteria.empty()) // first alone, so that the position in an error is the user's
      WEIR_CHECK(c.node().get("/provider-metrics" + query_text({{"criteria", criteria}, {"limit", "1"}})));
    criteria = (criteria.empty() ? "" : "(" + criteria + ") && ") + "provider in (" + provider_list_text(ids) + ")";
  }
  WEIR_TRY(const auto found, c.node().get("/provider-metrics"
                                          + query_text({{"criteria", criteria},
                                                        {"limit", c.given().get("limit")},
                                                        {"storage", c.given().get("storage")}})));
  if (c.json()) {
    for (const auto& p : found["providers"].items)
      c.object(p);
    return 0;
  }
  std::vector<std::string> names{"provider", "success_rate", "retrieval_rate", "price", "country"};
  if (found["storage"].text == "warm")
    names[3] = "rent";
  for (const auto& name : found["names"].items)
    if (std::ranges::find(names, name.text) == names.end())
      names.push_back(name.text);
  std::vector<column> columns;
  columns.reserve(names.size());
  for (const auto& name : names)
    columns.emplace_back(name, [name](const json::value& p) { return p["metrics"][name].string(); });
  print_table(c, columns, found["providers"].items);
  c.note(counted(found["total"].u64().value_or(0), "provider") + " matched"
         + (found.has("storage") ? fill(", for {storage} storage.", found) : "."));
  if (found["total"].text == "0" && found.has("storage"))
    c.note(fill("A node that has not used this kind learns its providers with `weir estimate --size 1GiB --storage "
                "{storage}`.",
                found));
  return 0;
}

result<int> refresh(context& c, const api_request& request) {
  WEIR_CHECK(request.send(c));
  return list_all(c, {{"/metric-sources", {}}},
                  {{"SOURCE", "{name}"}, {"PROVIDERS", "{providers}"}, {"PROBLEM", "{problem.message}"}});
}

} // namespace rep_commands

std::vector<command> replication_commands() {
  namespace rep = rep_commands;
  const option watch{"watch", "", "show progress until all replicas are active", false, {}, not_sent};
  const option replicas{"minReplicas", "N", "the same as --min-replicas", false, {}, "minReplicas"};
  const option min_replicas{"min-replicas", "N",
                            "providers that must hold each CAR, 1 to 100 (default: 6, or 2 in warm storage)"};
  const std::string only_state =
      "replications.change state minReplicas criteria client verified duration startDelay maxPending maxBytesPerDay "
      "maxDeals allowedPieces allowPadding";
  const option pieces{"allowed-pieces", "CID,…", "make deals only for these pieces; empty allows all", true, {},
                      not_sent};
  const option pieces_file{"allowed-pieces-file", "FILE", "read those piece CIDs from this file", false, {}, not_sent};
  auto all = with_configuration(
      "replication_service",
      {
          api_command("rep start", "replications.create",
                      "--dataset-id survey --min-replicas 3 --criteria 'success_rate > 0.5'",
                      rep::then_watch("Accepted. replication request-id: {id}"),
                      {min_replicas, replicas, pieces, pieces_file, storage_option, no_encrypt_option, watch}),
          api_command("rep status REPLICATION", "replications.get brief", "survey --watch", rep::then_watch(""),
                      {watch}),
          api_command("rep list", "replications.list", "",
                      as_table({{"ID", "{id}"},
                                {"OF", "{datasetId}{path}"},
                                {"STATE", "{state}"},
                                {"VERDICT", "{verdict}"},
                                {"REPLICAS", "{minReplicas}"},
                                {"CARS", "{completed} of {total}"},
                                {"PENDING", "{pendingDeals}"},
                                {"SKIPPED", "{skipped}"},
                                {"STORAGE", "{storage}"}})),
          api_command("rep update REPLICATION", "replications.change state", "survey --min-replicas 5",
                      rep::then_watch(""), {min_replicas, replicas, pieces, pieces_file, watch})
              .with_summary("Change a replication. Deals that exist stay as they are."),
          api_command("rep pause REPLICATION", only_state, "survey", rep::then_watch("{id}  is paused", "paused"))
              .with_summary("Make no new deals, also for repair and renewal. Deals that exist are still tracked."),
          api_command("rep resume REPLICATION", only_state, "survey", rep::then_watch("{id}  is resumed", "active"),
                      {watch})
              .with_summary("Resume a replication after a pause or a failure."),
          {"rep remove REPLICATION",
           "Remove a replication. Its deals run until they end.",
           "survey",
           rep::remove,
           {dry_run_option}},
          api_command("rep cars REPLICATION", "replications.cars", "survey",
                      as_table({{"INDEX", "{index}"},
                                {"PIECE CID", "{pieceCid}"},
                                {"SIZE", "{pieceSize:size}"},
                                {"DEALS", rep::live_deals}})),
          {"rep csv REPLICATION",
           "Print the deals whose data a provider has yet to import, as CSV.",
           "survey --provider f01234",
           rep::csv,
           {{"provider", "ID", "only the deals of this provider"}, {"all", "", "deals in every state"}}},
          {"provider lookup",
           "List the providers that meet criteria, with their metrics.",
           "--criteria 'success_rate > 0.5'",
           rep::lookup,
           {{"criteria", "TEXT", "which providers to list (default: all)"},
            {"id", "ID,…", "only these providers"},
            storage_option,
            limit_option}},
      });
  all.insert(
      all.end(),
      {
          api_command("provider sources", "providers.sources", "",
                      as_table({{"SOURCE", "{name}"},
                                {"PROVIDERS", "{providers}"},
                                {"UPDATED", "{updated:time}"},
                                {"PROBLEM", "{problem.message}"}})),
          api_command("provider refresh", "providers.refresh", "", rep::refresh),
          api_command("deal propose", "deals.propose", "--provider f01234 --piece-cid baga… --offline", rep::propose,
                      {no_encrypt_option}),
          api_command("deal track CLIENT", "clients.track", "f1…", as_line("{client}  is tracked. {problem.message}")),
          api_command("deal untrack CLIENT", "clients.untrack", "f1…", as_line("{0}  is no longer tracked")),
          api_command("deal clients", "clients.list", "",
                      as_table({{"CLIENT", "{client}"}, {"HEIGHT", "{lastHeight}"}, {"PROBLEM", "{problem.message}"}})),
          api_command("deal tracked CLIENT", "clients.deals", "f1…"),
      });
  return all;
}

} // namespace weir::cli
