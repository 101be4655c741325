#include "node/cli/health/node_status.hpp"

#include "actors/support/service/access.hpp"
#include "adapters/json/build.hpp"
#include "node/cli/collections/collections.hpp"
#include "node/cli/filecoin/data_reduction.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/recovery/vault_commands.hpp"
#include "node/cli/support/run_headline.hpp"

namespace weir::cli {

namespace node_status {

/// The screen shows this many of each, and says how many more there are.
constexpr std::size_t max_conditions = 20, max_collections = 20;

bool is_set(const json::value& time) {
  return time.i64().value_or(0) != 0;
}

std::string bill_text(context& c, const json::value& status) {
  const auto& bill = status["bill"];
  std::vector<std::string> parts;
  if (bill.is_object()) {
    if (bill["warm"].text != "0")
      parts.push_back(usdfc_of(bill["warm"]) + " a month for warm storage, with its sets and fees");
    if (bill["market"].text != "0")
      parts.push_back(fil_of(bill["market"]) + " a month for market deals, without gas");
  } else if (const auto share = c.node().get("/cost")) {
    if ((*share)["rent"].text != "0")
      parts.push_back("your share of the rent is " + usdfc_of((*share)["rent"]) + " a month");
    if ((*share)["cost"].text != "0")
      parts.push_back("your share of the current deals is " + fil_of((*share)["cost"]));
  } else {
    return "unknown";
  }
  return parts.empty() ? "nothing yet" : join_with(parts, "; ");
}

std::string encryption_text(const json::value& status, const std::vector<json::value>& collections) {
  if (!status["encrypted"].boolean())
    return status["needsVault"].boolean() ? "off" : "off: providers can read new data";
  std::vector<std::string> plain;
  for (const auto& each : collections)
    if (each["encryption"].text == "off")
      plain.push_back(each["name"].text);
  const auto* but = status["needsVault"].boolean() ? ", but not for that of " : ", but providers can read that of ";
  return "on for new data" + (plain.empty() ? "" : but + join_with(plain, ", "));
}

void print_headlines(context& c, const std::vector<json::value>& collections) {
  const auto jobs = c.node().get("/queue/jobs").value_or({}); // not every key may list them
  bool has_any = false;
  for (const auto& each : collections)
    for (const auto& text : {run_headline(each["runs"]), backup_progress_text(jobs, each)})
      if (!text.empty()) {
        c.line(printable(each["name"].text) + ": " + text);
        has_any = true;
      }
  if (has_any)
    c.line("");
}

/// The node's verdict is that of its worst contents, so it names their share.
std::string verdict_extent_text(const json::value& status) {
  const bool is_part = status["affected"].is_object() && status["affected"]["count"].u64().value_or(0) > 0
                       && status["affected"]["count"].u64() != status["contents"]["count"].u64();
  return fill(is_part ? "{verdict}: {affected.bytes:size} of {contents.bytes:size}"
                      : "{verdict}: {contents.bytes:size}",
              status)
         + " with any old versions";
}

void print_facts(context& c, const json::value& status, const std::vector<json::value>& collections) {
  const bool is_empty = status["contents"]["count"].u64() == 0U;
  c.line("verdict     "
         + (is_empty
                ? "no data yet"
                : verdict_extent_text(status) + (is_set(status["asOf"]) ? fill(", as of {asOf:minute}", status) : "")));
  const bool has_costs = !status["needsVault"].boolean();
  if (has_costs)
    c.line("kept until  "
           + (is_set(status["keptUntil"]) ? fill("{keptUntil:minute}, without a further payment or renewal", status)
                                          : "no provider has a copy"));
  if (const auto& sending = status["transfers"]["text"].text; !sending.empty())
    c.line("sending     " + sending);
  if (status["quota"].is_object())
    c.line(fill("quota       {quota.used:size} of {quota.limit:size}", status));
  if (const auto& others = status["userCollections"]; others["count"].u64().value_or(0) > 0)
    c.line("users       " + counted(others["count"].u64().value_or(0), "collection") + " of "
           + counted(others["owners"].u64().value_or(0), "user") + fill(", {size:size}; see `weir user ls`", others));
  if (has_costs)
    c.line("bill        " + bill_text(c, status));
  if (has_costs && status["topUp"].is_object())
    c.line("top up by   " + top_up_text(status["topUp"]));
  if (const auto rented = rented_size_text(c.node().get("/data-reduction").value_or({})); has_costs && !rented.empty())
    c.line("rented      " + rented);
  c.line("encryption  " + encryption_text(status, collections));
}

/// "photo.jpg and 3 more: ", or nothing for a condition of the node.
std::string subject_text(const json::value& item) {
  const auto& kind = item["kind"].text;
  const auto count = item["count"].u64().value_or(0);
  if (kind == "node" || kind == "cluster")
    return "";
  if (kind == "uploads")
    return "Uploads outside the collections: ";
  if (kind == "collection" || kind == "job" || kind == "dataset") // the count is that of its files or paths
    return item["name"].text + ": ";
  if (kind == "piece" && count == 0)
    return counted(item["pieces"].u64().value_or(1), "piece") + ": ";
  auto name = item["contentName"].text;
  if (name.empty() && (kind == "piece" || kind == "chain" || kind == "seed" || kind == "proofs" || kind == "contents"))
    return counted(count, "content") + ": ";
  if (name.empty())
    name = item["name"].text.empty() ? item["subject"].text : item["name"].text;
  return name + (count > 1 ? " and " + std::to_string(count - 1) + " more" : "") + ": ";
}

void print_condition(context& c, const json::value& item) {
  auto label = item["muted"].boolean()              ? "muted"
               : item["severity"].text == "serious" ? "SERIOUS"
                                                    : item["severity"].text;
  label.resize(9, ' ');
  if (!item["causedBy"].text.empty()) // the cause stands above it, with the fix
    return c.line("  effect " + item["id"].text + ": " + subject_text(item) + item["problem"]["message"].text);
  c.line(label + fill("{id}, since {since:minute}", item)
         + (is_set(item["mutedUntil"]) ? fill(", muted until {mutedUntil:minute}", item) : ""));
  const std::string indent(label.size(), ' ');
  const auto& owner = item["owner"].text;
  c.line(indent + subject_text(item) + item["problem"]["message"].text
         + (owner.empty() || owner == operator_name ? "" : " Owner: " + owner + "."));
  c.line(indent + "Fix: " + item["remedy"].text);
}

void print_conditions(context& c, const json::value& status) {
  const auto& items = status["conditions"].items;
  c.line("");
  if (items.empty() && !status["nextStep"].is_object())
    c.line("The node has no conditions to report.");
  for (std::size_t i = 0; i < std::min(items.size(), max_conditions); ++i)
    print_condition(c, items[i]);
  if (items.size() > max_conditions)
    c.line("There are " + std::to_string(items.size() - max_conditions) + " more. --json lists them.");
  if (status["nextStep"].is_object())
    c.line(fill("Next step: {nextStep.text}  `{nextStep.command}`", status));
}

std::string last_run_text(context& c, const json::value& collection) {
  const auto &complete = collection["lastCompleteRun"], &later = collection["incompleteRun"];
  const auto text = complete.is_object() ? fill("{ended:minute}", complete) : later.is_object() ? "none" : "-";
  if (later["state"].text == "unfinished") {
    const auto runs = c.node().get("/collections/" + coded(collection["id"].text) + "/last-runs");
    if (runs && (*runs)["running"].boolean())
      return text + fill(" (running since {started:minute})", later);
  }
  return later.is_object() ? text + fill(" (the run of {started:minute} is {state})", later) : text;
}

/// The verdict of no data is "safe", which misleads next to a first backup that has stored nothing yet.
std::string verdict_cell(const json::value& collection) {
  return collection["entries"].u64() == 0U && collection["verdict"].text == "safe" ? "empty"
                                                                                   : collection["verdict"].text;
}

/// Up to `limit` collections of the other owners, by owner and name. Only the operator's status counts any.
result<std::vector<json::value>> read_user_collections(context& c, const json::value& status, std::size_t limit) {
  std::vector<json::value> found;
  if (status["userCollections"]["count"].u64().value_or(0) == 0)
    return found;
  WEIR_TRY(const auto me, owner_of_caller(c.node()));
  const query all{{"allOwners", "1"}, {"limit", std::to_string(max_collections + 1)}};
  WEIR_CHECK(c.node().each("/collections", all, [&](const json::value& each) {
    if (each["owner"].text != me)
      found.push_back(each);
    return found.size() < limit;
  }));
  std::ranges::sort(found, {}, [](const json::value& each) {
    return std::pair{each["owner"].text, each["name"].text};
  });
  return found;
}

void print_collections(context& c, std::vector<json::value> collections, const std::vector<json::value>& of_users,
                       bool has_more) {
  collections.insert(collections.end(), of_users.begin(), of_users.end());
  if (collections.empty())
    return;
  std::vector<column> columns{{"COLLECTION", "{name}"},
                              {"VERDICT", verdict_cell},
                              {"FILES", "{files}"},
                              {"SIZE", "{size:size}"},
                              {"LAST COMPLETE RUN", [&c](const json::value& each) { return last_run_text(c, each); }}};
  if (!of_users.empty())
    columns.insert(columns.begin() + 1, column{"OWNER", "{owner}"});
  c.line("");
  print_table(c, columns, collections);
  if (has_more)
    c.line(std::string{"`weir collection ls"} + (of_users.empty() ? "" : " --all-owners") + "` lists the others.");
}

/// The members of the catalog's status come first and keep their names, so the data's `keptUntil` has another.
json::value status_object(json::value object, const json::value& status, std::vector<json::value> collections,
                          const std::vector<json::value>& of_users) {
  for (const auto& [name, value] : status.members)
    member_at(object, name == "keptUntil" ? "dataKeptUntil" : name) = value;
  (member_at(object, "collections") = json::array()).items = std::move(collections);
  if (status["userCollections"].is_object())
    (member_at(object, "userCollections.items") = json::array()).items = of_users;
  return object;
}

result<int> show_mute(context& c, const api_request& request) {
  return with_printer(print_condition)(c, request);
}

} // namespace node_status

void print_recovery_state(context& c, const json::value& catalog, const std::string& label) {
  for (const auto& check : catalog["checks"].items)
    if (check["status"].text == "warning")
      c.line(label + "Warning: " + check["detail"].text + " " + check["fix"].text);
    else if (check["name"].text == "catalog")
      c.line(label + check["detail"].text);
}

result<int> show_node_status(context& c) {
  using namespace node_status;
  const auto status = c.node().get("/status");
  const bool checks = c.given().has("check");
  if (!status)
    return status.error();
  const auto catalog = c.node().get("/catalog");
  const auto limit = c.json() ? SIZE_MAX : max_collections;
  std::vector<json::value> collections;
  bool has_more = false;
  const auto listed =
      c.node().each("/collections", {{"limit", std::to_string(max_collections + 1)}}, [&](const json::value& each) {
        has_more = collections.size() == limit;
        if (!has_more)
          collections.push_back(each);
        return !has_more;
      });
  const auto users_listed = read_user_collections(c, *status, limit);
  const auto of_users = users_listed.value_or({});
  has_more = has_more || (*status)["userCollections"]["count"].u64().value_or(0) > of_users.size();
  if (c.json()) {
    auto object = status_object(catalog.value_or(json::object()), *status, std::move(collections), of_users);
    member_at(object, "vaults") = read_vaults(c);
    c.object(object);
  } else {
    print_headlines(c, collections);
    print_facts(c, *status, collections);
    print_recovery_state(c, catalog.value_or({}), "recovery    ");
    print_vaults(c, read_vaults(c), "vault       ");
    print_conditions(c, *status);
    print_collections(c, std::move(collections), of_users, has_more);
  }
  if (!catalog && catalog.error().code != errc::forbidden) { // only the operator may read it
    if (!checks)
      return catalog.error();
    c.note("The catalog cannot be read. " + catalog.error().message);
  }
  if (!listed && listed.error().code != errc::forbidden)
    c.note("The collections cannot be listed. " + listed.error().message);
  if (!users_listed)
    c.note("The collections of users cannot be listed. " + users_listed.error().message);
  return checks && (*status)["serious"].u64() != 0U ? 1 : 0;
}

std::vector<command> mute_commands() {
  return {api_command("mute CONDITION", "conditions.mute", "data-lost", node_status::show_mute),
          api_command("unmute CONDITION", "conditions.unmute", "data-lost", node_status::show_mute)};
}

} // namespace weir::cli
