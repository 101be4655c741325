// cluster: members, leadership, and the recovery of a stopped member.
#include "node/cli/cluster/cluster.hpp"

#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "messages/support/retry.hpp"
#include "messages/types/text.hpp"
#include "node/cli/accounts/operator_credentials.hpp"
#include "node/cli/confirmation.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/await_event.hpp"
#include "node/runtime/cluster/founding.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/folder/folder_parts.hpp"

namespace weir::cli {

namespace {

std::string member_state_cell(const json::value& member) {
  std::string state = member["leader"].boolean() ? "leader" : member["alive"].boolean() ? "up" : "down";
  if (!member["voter"].boolean())
    state += ", no vote";
  for (const auto& lacking : member["lacks"].items)
    state += ", no " + lacking.text;
  for (const auto& name : member["missingSources"].items)
    state += ", no source of " + name.text;
  return member["draining"].boolean() ? state + ", draining" : state;
}

result<int> print_members(context& c, const api_request& request) {
  WEIR_TRY(const auto all, request.send(c));
  if (c.json()) {
    for (const auto& member : all["items"].items)
      c.object(member);
  } else {
    print_table(c, {{"ID", "{id}"}, {"NAME", "{name}"}, {"STATE", member_state_cell}, {"ROLE", "{role}"}},
                all["items"].items);
  }
  if (all["leader"].is_null())
    c.note("This member knows of no leader, so it accepts no writes.");
  if (all["paymentsPaused"].boolean())
    c.note("Payments are paused. Run `weir resume` when no other copy of this cluster is running.");
  return 0;
}

std::string policy_value_cell(const json::value& setting) {
  return setting["value"].is_null() ? "default" : setting["value"].text;
}

std::string policy_overrides_cell(const json::value& setting) {
  std::vector<std::string> all;
  for (const auto& own : setting["overrides"].items)
    all.push_back(fill("{member}: {value}", own));
  return join_with(all, "; ");
}

void print_policy(context& c, const json::value& policy) {
  print_table(c, {{"SETTING", "{name}"}, {"VALUE", policy_value_cell}, {"MEMBERS THAT DIFFER", policy_overrides_cell}},
              policy["items"].items);
  if (!policy["stored"].boolean())
    c.note("Each member follows only its own settings until all members are upgraded.");
}

void print_policy_change(context& c, const json::value& setting) {
  c.line(setting["name"].text + "  " + policy_value_cell(setting));
  for (const auto& own : setting["overrides"].items)
    c.note(
        fill("warning: the member {member} has its own value, {value}. Remove the setting from its configuration, and "
             "restart it.",
             own));
}

/// Repeating the request changes nothing, and counts the copies again. That reads a whole table, so the wait counts the
/// events of the releases instead, and repeats the request when none should be left.
result<int> drain_member(context& c, const api_request& request) {
  const bool waits = c.given().has("wait");
  if (waits && c.given().has("cancel"))
    return fail(errc::usage, "--wait cannot be combined with --cancel.");
  retry_schedule deletions{{.first = std::chrono::milliseconds{200}, .max = max_event_wait}};
  for (std::optional<std::uint64_t> reported;;) {
    WEIR_TRY(const auto node, waits ? c.node().get("/node") : json::value{});
    WEIR_TRY(const auto answer, request.send(c));
    auto remaining = answer["remaining"].u64().value_or(0);
    if (remaining == 0 || !waits)
      return c.print(answer, fill("{name}  draining: {draining:yesno}, copies: {remaining}", answer));
    if (std::exchange(reported, remaining) != remaining)
      c.note(fill("copies left: {remaining}", answer));
    const query filter{{"kind", "replica.released"}, {"from", node["revision"].string()}};
    auto is_last = [&](const json::value& event) {
      return event["fields"]["member"].text == answer["id"].text && --remaining == 0;
    };
    // The count includes copies that are released already, and whose deletion has no event.
    WEIR_CHECK(await_event(c.node(), filter, deletions.next().value_or(max_event_wait), is_last));
    if (remaining == 0)
      deletions.reset();
  }
}

result<int> remove_member(context& c, const api_request& request) {
  const bool dry_run = c.given().has("dry-run");
  WEIR_TRY(const auto of_operator, read_operator_credentials(c, {{"member", c.argument(0)}}));
  WEIR_TRY(const auto answer, request.send(c));
  c.print(dry_run ? json::object({{"dryRun", true}, {"operatorCredentials", of_operator}}) : answer,
          c.argument(0) + (dry_run ? "  would be removed" : "  removed"));
  print_operator_credentials(c, of_operator, !dry_run);
  if (!dry_run && !c.json())
    c.note("The node stops serving, but still has the wallet keys. Delete its folder, or move the funds.");
  return 0;
}

result<data_folder> open_stopped_member(const parsed& given, bool must_exist) {
  const std::filesystem::path data = given.get("data");
  if (data.empty())
    return fail(errc::usage, "The data folder is required. Pass --data DIR.");
  if (std::error_code ignored; must_exist && !std::filesystem::exists(data / "version", ignored))
    return fail(errc::not_found, "This is not the data folder of a node.", data.string());
  WEIR_CHECK(check_parts(data));
  if (must_exist)
    WEIR_CHECK(check_member_records(data));
  return data_folder::open(data);
}

int report_founding(context& c, const cluster::founding_report& report) {
  if (c.json()) {
    json::writer w;
    w.begin_object().member("id", report.self).member("revision", report.head.value).key("removed").begin_array();
    for (const auto& m : report.removed)
      w.value(m.id);
    w.end_array().key("operatorCredentials").raw(to_json(report.of_operator).dump());
    c.object(w.end_object().take());
  } else {
    c.line(report.self + " is the only member now, at revision " + std::to_string(report.head.value) + "; "
           + counted(report.removed.size(), "member") + " removed");
    print_operator_credentials(c, to_json(report.of_operator), true);
  }
  if (report.lost_until.value != 0)
    c.note("The records were older than the Raft log. The later writes, at least up to revision "
           + std::to_string(report.lost_until.value) + ", are lost.");
  c.note("Start the node and invite new members. Payments are paused until you run `weir resume`.");
  return 0;
}

result<int> recover_member(context& c) {
  WEIR_CHECK(confirm(c, "This removes all other members, and loses the writes that only they have. They must never be "
                        "started again."));
  WEIR_TRY(const auto folder, open_stopped_member(c.given(), true));
  WEIR_TRY(const auto report, cluster::recover_cluster(folder));
  return report_founding(c, report);
}

result<int> export_member(context& c) {
  WEIR_TRY(const auto secret, wallet_secret(c.given().get("wallet-key-file")));
  WEIR_TRY(const auto folder, open_stopped_member(c.given(), true));
  WEIR_TRY(const auto head, cluster::export_cluster(folder, secret, c.argument(0)));
  const auto number = std::to_string(head.value);
  c.json() ? c.object(R"({"revision":)" + number + "}") : c.line("exported the state at revision " + number);
  c.note("The file gives access to the wallet keys. It has no blocks or pieces.");
  return 0;
}

result<int> import_member(context& c) {
  WEIR_TRY(const auto secret, wallet_secret(c.given().get("wallet-key-file")));
  WEIR_TRY(auto folder, open_stopped_member(c.given(), false));
  WEIR_TRY(const auto report, cluster::import_cluster(folder, secret, c.argument(0)));
  return report_founding(c, report);
}

} // namespace

std::vector<command> membership_commands() {
  const option data{"data", "DIR", "the member's data folder; required"};
  const option key_file{"wallet-key-file", "FILE", "as for `weir node`"};
  return {
      api_command("cluster peers", "cluster.peers", "", print_members),
      api_command("cluster invite", "cluster.invite", "--expires 1h",
                  as_line("{token}", "The token admits one node, which receives the wallet keys. Keep it secret.")),
      api_command("cluster drain MEMBER", "cluster.drain", "b", drain_member,
                  {{"wait", "", "wait until the member has no copies", false, {}, not_sent}}),
      api_command("cluster remove MEMBER", "cluster.remove", "b", remove_member),
      api_command("cluster transfer [MEMBER]", "cluster.transfer", "b", as_line("{name} is the leader")),
      api_command("cluster policy", "cluster.policy", "", with_printer(print_policy)),
      api_command("cluster policy set NAME VALUE", "cluster.setPolicy", "budget 10FIL/30d",
                  with_printer(print_policy_change)),
      api_command("cluster policy clear NAME", "cluster.clearPolicy", "providers", with_printer(print_policy_change)),
      api_command("cluster digest", "cluster.digest", "--at 1200", as_line("{digest}  revision {revision}")),
      {"cluster recover-majority",
       "Make a stopped member the only one, after the majority is lost for good.",
       "--data ~/weir --yes",
       recover_member,
       {data, yes_option("confirm the removal of all other members")}},
      {"cluster export FILE",
       "Write the shared state of a stopped member to a file.",
       "state.weir --data ~/weir",
       export_member,
       {data, key_file}},
      {"cluster import FILE",
       "Start a cluster of one member in a new folder, from an export.",
       "state.weir --data ~/new",
       import_member,
       {data, key_file}},
  };
}

} // namespace weir::cli
