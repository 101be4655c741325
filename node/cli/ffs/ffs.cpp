// ffs create, ls, show, limit, usage, rm: instances; ffs token new, ls, rm: their tokens.
#include "node/cli/confirmation.hpp"
#include "node/cli/ffs/ffs_shared.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/support/copy_texts.hpp"
#include "node/cli/support/credential_output.hpp"

namespace weir::cli {

namespace {

/// "3 of 10", or "3" without a limit.
column usage_column(const char* heading, const std::string& member, const std::string& format = {}) {
  return {heading, [member, format](const json::value& i) {
            const auto pattern = "{" + member + format + "}";
            return fill(pattern, i["usage"])
                   + (i["limits"][member].string() == "0" ? "" : " of " + fill(pattern, i["limits"]));
          }};
}

std::string warm_cost_of(const json::value& instance) {
  const auto& warm = instance["warm"];
  if (!warm.is_object())
    return {};
  return usdfc_of(warm["used"]) + (warm.has("limit") ? " of " + usdfc_of(warm["limit"]) : "");
}

result<int> show_instance(context& c, const api_request& request) {
  const auto print = [](context& to, json::value instance) {
    for (auto& [name, member] : instance.members)
      if (name == "warm")
        for (auto& amount : member.members)
          amount.second = json_string(usdfc_of(amount.second) + " a month");
    show_members(to, instance, chain_began(to));
  };
  return with_printer(print)(c, {request.verb, request.path, {{"usage", "1"}}, {}});
}

result<int> rm_instance(context& c, const api_request& request) {
  const auto instance = c.node().get(request.path + "?usage=1");
  if (!instance && c.given().has("dry-run"))
    return instance.error();
  std::map<std::string, std::uint64_t> counts;
  std::vector<std::string> left;
  std::vector<json::value> deals;
  // An instance whose deletion was interrupted may no longer show these.
  for (const char* list : {"/cids", "/tokens", "/webhooks", "/deals", "/wallets"})
    (void)c.node().each(request.path + list, {}, [&](const json::value& item) {
      ++counts[list];
      if (item.has("copy"))
        deals.push_back(item);
      if (item.has("addr") && (item["balance"].text != "0" || item["escrow"].text != "0"))
        left.push_back(fill("address {addr} with {balance:fil} and {escrow:fil} in escrow. `weir wallet ls --all` "
                            "lists it, and `weir wallet send --wallet {addr}` moves the funds",
                            item));
      return true;
    });
  left.append_range(copies_left(deals));
  const auto removed = fill("the instance '{name}' with {usage.bytes:size} of data, ", instance.value_or({}))
                       + counted(counts["/cids"], "CID") + ", " + counted(counts["/tokens"], "token") + " and "
                       + counted(counts["/webhooks"], "webhook");
  WEIR_CHECK(confirm(c, "This deletes " + (instance ? removed : "the instance") + ".", c.argument(0)));
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  return report_removal(c, c.argument(0), removed, left);
}

} // namespace

std::vector<command> ffs_commands() {
  std::vector<command> all{
      api_command("ffs create [NAME]", "ffs.instances.create", "team-a",
                  as_new_credential("{id}  {token}",
                                    "That is the instance's id, then its token. The token is not shown again."))
          .with_summary("Create an FFS instance (a tenant). Prints its id and its token, which is shown only once."),
      api_command("ffs schedulers", "ffs.schedulers", "",
                  as_table({{"NAME", "{name}"},
                            {"HOT", "{hot}"},
                            {"SELECTOR", "{selector}"},
                            {"PARALLEL", "{parallel}"},
                            {"OPEN JOBS", "{openJobs}"}})),
      api_command("ffs move INSTANCE SCHEDULER", "ffs.instances.change scheduler name limits", "team-a archive",
                  as_line("{scheduler}"))
          .with_summary("Move an instance and its hot data to another scheduler."),
      api_command("ffs limit INSTANCE", "ffs.instances.change name scheduler", "team-a --bytes 10GiB --spend 5FIL",
                  with_printer([](context& c, const json::value& i) { show_members(c, i["limits"]); }),
                  {{"bytes", "SIZE", "maximum size of its data", false, {}, "limits.bytes"},
                   {"jobs", "N", "maximum number of unfinished jobs", false, {}, "limits.jobs"},
                   {"spend", "AMOUNT", "maximum total cost of its deals and transfers", false, {}, "limits.spend"}})
          .with_summary("Set the quotas of an instance. 0 removes a quota."),
      api_command("ffs usage", "ffs.usage", "",
                  as_table({{"ID", "{id}"},
                            {"NAME", "{name}"},
                            usage_column("BYTES", "bytes", ":size"),
                            usage_column("JOBS", "jobs"),
                            usage_column("SPEND", "spend", ":fil"),
                            {"WARM A MONTH", warm_cost_of}})),
      api_command(
          "ffs ls", "ffs.instances.list search=q", "",
          as_table({{"ID", "{id}"},
                    {"NAME", "{name}"},
                    {"SCHEDULER", "{scheduler}"},
                    {"STATE", [](const json::value& i) { return i["deleting"].boolean() ? "deleting" : ""; }}})),
      api_command("ffs show", "ffs.instances.get usage", "--instance team-a", show_instance),
      api_command("ffs rm INSTANCE", "ffs.instances.remove", "team-a --dry-run", rm_instance,
                  {yes_option("confirm the deletion"), dry_run_option})
          .with_summary("Delete an instance with its tokens and contents. To remove one CID, use `weir ffs remove`."),
      api_command("ffs token new NAME", "ffs.tokens.create", "phone --scopes read", as_new_credential("{token}"),
                  {{"scopes", "LIST", "any of read, store, wallet and admin, separated by commas (default: all)"}})
          .with_summary("Create a token for an instance. It is shown only once."),
      api_command(
          "ffs token ls", "ffs.tokens.list", "",
          as_table({{"NAME", "{name}"}, {"SCOPES", "{scopes:list}"}, {"LAST USE", "{lastUse:time}"}, expiry_column()})),
      api_command("ffs token rm NAME", "ffs.tokens.revoke", "phone", as_removal("token", "name"), {dry_run_option}),
  };
  for (auto part : {ffs_cid_commands, ffs_config_commands, ffs_job_commands, ffs_wallet_commands, ffs_record_commands,
                    ffs_webhook_commands})
    for (auto& c : part())
      all.push_back(std::move(c));
  return all;
}

} // namespace weir::cli
