#include "node/cli/cluster/pin_commands.hpp"

#include "messages/types/units.hpp"
#include "node/cli/ipfs/ipfs.hpp"
#include "node/cli/patience.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"

#include <algorithm>

namespace weir::cli {

namespace cluster_pinning {

std::string holder_names(const json::value& object) {
  std::vector<std::string> names;
  for (const auto& copy : object["copies"].items)
    if (std::ranges::count(object["holders"].items, copy["member"].text, &json::value::text) > 0)
      names.push_back(copy["name"].text);
  return join_with(names, ", ");
}

std::string wanted_copies(const json::value& object) {
  const auto min = object["replicationMin"].string(), max = object["replicationMax"].string();
  return min == "-1" ? "all" : min == max ? min : min + " to " + (max == "-1" ? "all" : max);
}

void print_status(context& c, const json::value& status) {
  for (const auto& object : status["objects"].items) {
    c.line(fill("{kind} {cid}  {state}, ", object) + counted(object["holders"].items.size(), "holder") + " of "
           + wanted_copies(object) + fill("  ({reason})", object));
    auto state = [](const json::value& copy) {
      return copy["state"].text + (copy["responsive"].boolean() ? "" : ", not responding")
             + (copy["allocated"].boolean() ? "" : ", moving away");
    };
    print_table(c, {{"MEMBER", "{name}"}, {"ID", "{member}"}, {"STATE", state}, {"PROBLEM", "{problem.message}"}},
                object["copies"].items, "  ");
  }
}

/// The error that ends the wait; none while the members are still trying. Failures from before the request are retried.
error wait_problem(const json::value& object, const json::value& first) {
  if (object["state"].text == "degraded")
    return fail(errc::precondition, "The pin has too few copies, and no other member can take one now.",
                std::to_string(object["holders"].items.size()), wanted_copies(object));
  if (object["state"].text == "failed" && object["copies"].dump() != first["copies"].dump())
    for (const auto& copy : object["copies"].items)
      if (copy["state"].text == "failed")
        return fail(errc_from_name(copy["problem"]["code"].text),
                    "No member could fetch it yet; the cluster keeps trying. " + copy["problem"]["message"].text);
  return fail(errc::none);
}

result<json::value> wait_for_copies(context& c, const json::value& pin, const json::value& before,
                                    std::uint64_t seconds) {
  using namespace std::chrono;
  const auto start = steady_clock::now();
  const duration<double> limit{seconds};
  patience node{[&](const std::string& text) { c.note(text); }};
  auto own = [&pin](const json::value& status) {
    const auto& all = status["objects"].items;
    const auto found = std::ranges::find_if(
        all, [&](const json::value& o) { return o["kind"].text == "pin" && o["owner"].text == pin["owner"].text; });
    return found == all.end() ? json::value{} : *found;
  };
  for (;;) {
    const auto status = c.node().get("/cluster/status/" + pin["cid"].text);
    if (!status && node.try_again(status.error()))
      continue;
    WEIR_TRY(const auto now, result<json::value>{status});
    node.reached();
    auto object = own(now);
    if (object.is_null())
      return fail(errc::not_found, "The pin was removed.", pin["cid"].text);
    if (object["state"].text == "replicated")
      return object;
    if (auto problem = wait_problem(object, own(before)); problem.code != errc::none)
      return problem;
    const auto left = seconds == 0 ? max_event_wait : limit - (steady_clock::now() - start);
    if (left.count() <= 0)
      return fail(errc::timeout,
                  "The pin is committed, but its copies are not complete yet. See `weir cluster status`.",
                  pin["cid"].text);
    const query filter{
        {"kind", "allocation"}, {"kind", "replica"}, {"kind", "member"}, {"from", now["revision"].string()}};
    auto concerns_pin = [&object](const json::value& event) {
      return event["subject"].text == object["id"].text || event["kind"].text.starts_with("member.");
    };
    const auto timeout = left < max_event_wait ? ceil<milliseconds>(left) : max_event_wait;
    if (const auto waited = await_event(c.node(), filter, timeout, concerns_pin);
        !waited && !node.try_again(waited.error()))
      return waited.error();
  }
}

status read_pin_options(context& c, json::value& body) {
  for (const auto& entry : c.given().all("meta")) {
    const auto equals = entry.find('=');
    if (equals == std::string::npos)
      return fail(errc::usage, "--meta takes KEY=VALUE.", entry);
    auto& metadata = member_at(body, "metadata");
    metadata.type = json::value::kind::object;
    metadata.members.emplace_back(entry.substr(0, equals), json_string(entry.substr(equals + 1)));
  }
  for (const auto& [name, field] : {std::pair{"replication", "replication"},
                                    {"replication-min", "replicationMin"},
                                    {"replication-max", "replicationMax"}}) {
    if (!c.given().has(name))
      continue;
    const auto text = c.given().get(name);
    const bool all = text == "all" || text == "-1";
    const auto number = parse_number(text);
    if (!all && number.value_or(0) == 0)
      return fail(errc::usage, "--" + std::string{name} + " takes a number from 1 to 100, or `all`.", text);
    WEIR_TRY(member_at(body, field), json::parse(all ? "-1" : std::to_string(*number)));
  }
  if (c.given().has("expires-in")) {
    WEIR_TRY(const auto seconds, parse_seconds(c.given().get("expires-in")));
    if (seconds == 0)
      return fail(errc::usage, "--expires-in must be at least one second.");
    WEIR_TRY(member_at(body, "expiresIn"), json::parse(std::to_string(seconds)));
  }
  return {};
}

result<int> add_pin(context& c, api_request request) {
  const bool unpins = c.given().has("unpin"), waits = unpins || c.given().has("wait");
  WEIR_CHECK(read_pin_options(c, request.body));
  WEIR_TRY(const auto seconds, parse_seconds(c.given().get("timeout", "0")));
  const auto before =
      waits ? c.node().get("/cluster/status/" + coded(request.body["cid"].text)).value_or({}) : json::value{};
  WEIR_TRY(auto pin, request.send(c));
  if (!waits)
    return c.print(pin, fill("{cid}  allocated to ", pin) + counted(pin["allocations"].items.size(), "member"));
  WEIR_TRY(const auto object, wait_for_copies(c, pin, before, seconds));
  if (unpins) {
    const auto old = "/cluster/pins/" + coded(c.argument(0));
    WEIR_TRY(const auto found, c.node().get(old));
    if (found["cid"].text != pin["cid"].text)
      WEIR_CHECK(c.node().send("DELETE", old));
  }
  WEIR_TRY(pin, c.node().get("/cluster/pins/" + pin["cid"].text));
  member_at(pin, "holders") = object["holders"];
  return c.print(pin, fill("{cid}  {bytes:size}, held by ", pin) + holder_names(object));
}

result<int> remove_pin(context& c, api_request request) {
  if (c.given().has("dry-run"))
    request.verb = "GET";
  WEIR_TRY(const auto pin, request.send(c));
  if (c.json() && !c.given().has("dry-run"))
    c.object(pin);
  return report_removal(c, pin["cid"].text, "the pin on " + counted(pin["allocations"].items.size(), "member"), {});
}

result<int> show_status(context& c) {
  if (!c.given().arguments.empty())
    return with_printer(print_status)(c, {"GET", "/cluster/status/" + coded(c.argument(0)), {}, {}});
  query filter;
  for (const auto& state : c.given().all("state"))
    filter.emplace_back("state", state);
  return list_all(c, {{"/cluster/status", filter}},
                  {{"KIND", "{kind}"},
                   {"CID", "{cid}"},
                   {"STATE", "{state}"},
                   {"WANTED", wanted_copies},
                   {"HOLDERS", holder_names},
                   {"NAME", "{name}"}});
}

result<int> recover(context& c) {
  if (!c.given().arguments.empty())
    return with_printer(print_status)(c, {"POST", "/cluster/status/" + coded(c.argument(0)) + "/recover", {}, {}});
  WEIR_CHECK(c.node().send("POST", "/cluster/recover"));
  c.json() ? c.object(one_member("state", "started")) : c.line("The members are checking their copies.");
  return 0;
}

void print_audit(context& c, const json::value& audit) {
  c.line(fill("At revision {revision} ({time:time}): ", audit) + counted(audit["holders"].items.size(), "holder"));
  print_status(c, audit);
  c.line("");
  print_table(c,
              {{"REVISION", "{revision}"},
               {"TIME", "{time:time}"},
               {"EVENT", "{event}"},
               {"MEMBER", "{name}"},
               {"HOLDERS", [](const json::value& change) { return std::to_string(change["holders"].items.size()); }},
               {"REASON", "{reason}"}},
              audit["changes"].items);
}

void print_health(context& c, const json::value& health) {
  print_table(c,
              {{"MEMBER", "{name}"},
               {"STATE", "{state}"},
               {"LEADER", "{leader:yes}"},
               {"USED", "{usedBytes:size}"},
               {"FREE", "{freeBytes:size}"},
               {"COPIES", "{copies}"},
               {"QUEUE", "{queue}"}},
              health["members"].items);
  c.line(fill("{replicated} replicated, {replicating} replicating, {degraded} degraded, {failed} failed", health)
         + (health["complete"].boolean() ? "" : " among the first 20,000 objects"));
}

std::vector<option> pin_options() {
  return {
      {"replication", "COPIES", "number of copies, or `all` (default: the node's --replication)", false, {}, not_sent},
      {"replication-min", "COPIES", "repair starts when there are fewer copies", false, {}, not_sent},
      {"replication-max", "COPIES", "number of copies to make", false, {}, not_sent},
      {"expires-in", "DURATION", "remove the pin after this time", false, {}, not_sent},
      {"meta", "KEY=VALUE", "store this with the pin", true, {}, not_sent},
      {"member", "NAME", "give this member a copy first", true, {}, "members"},
      {"origin", "ADDRESS", "ask this peer or gateway first", true, {}, "origins"},
      {"wait", "", "wait until the members have their copies", false, {}, not_sent},
      {"timeout", "DURATION", "stop waiting after this time; the pin stays", false, {}, not_sent}};
}

} // namespace cluster_pinning

std::vector<command> cluster_pin_commands() {
  using namespace cluster_pinning;
  auto update_options = pin_options();
  update_options.push_back({"unpin", "", "wait for the new pin, and then remove the old one", false, {}, not_sent});
  return {
      api_command("cluster pin add CID", "cluster.pins.add cid metadata from", "bafy… --replication 2 --wait", add_pin,
                  pin_options()),
      api_command("cluster pin update OLD NEW", "cluster.pins.add from cid metadata mode", "bafy…old bafy…new --unpin",
                  add_pin, update_options)
          .with_summary("Pin a new version of a DAG with the options and members of the old one."),
      api_command("cluster pin ls", "cluster.pins.list", "",
                  as_table({{"CID", "{cid}"},
                            {"MODE", "{mode}"},
                            {"COPIES", wanted_copies},
                            {"SIZE", "{bytes:size}"},
                            {"OWNER", "{owner}"},
                            {"NAME", "{name}"}})),
      api_command("cluster pin rm CID", "cluster.pins.remove", "bafy…", remove_pin, {dry_run_option}),
      {"cluster status [CID]",
       "Show which members hold a pin or a content. Without a CID, list all that the cluster replicates.",
       "bafy…",
       show_status,
       {{"state", "STATE", "list only those in this state", true, {"replicated", "replicating", "degraded", "failed"}},
        limit_option}},
      {"cluster recover [CID]", "Make the members check their copies of a CID, or all, and retry failed fetches now.",
       "bafy…", recover},
      api_command("cluster audit CID", "cluster.audit", "bafy… --at 2h", with_printer(print_audit),
                  {{"at", "TIME|REVISION", "show the holders at this moment (default: now)"}}),
      api_command("cluster rebalance", "cluster.rebalance", "",
                  as_line("rebalancing started", "`weir cluster health` shows the progress.")),
      api_command("cluster health", "cluster.health", "", with_printer(print_health)),
  };
}

} // namespace weir::cli
