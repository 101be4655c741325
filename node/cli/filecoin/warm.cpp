#include "node/cli/filecoin/warm.hpp"

#include "actors/model/warm/payer.hpp"
#include "messages/types/text.hpp"
#include "node/cli/support/await_event.hpp"

namespace weir::cli {

namespace {

bool is_usdfc_amount(const std::string& text) {
  return ascii_lower(text).ends_with("usdfc");
}

/// There is none while no rent runs.
bool has_forecast(const json::value& account) {
  return account.has("monthlyCost") && account["monthlyCost"].text != "0";
}

/// An account whose rent is being ended has only the date.
std::string top_up_cell(context& c, const json::value& account) {
  return account["topUp"].is_object() ? top_up_text(account["topUp"])
                                      : day_column("", "topUpBy", chain_began(c)).cell(account);
}

void print_warm_funds(context& c, const json::value& a) {
  c.line("wallet      " + fil_of(a["fil"]) + ", " + usdfc_of(a["tokens"]));
  c.line("deposited   " + usdfc_of(a["funds"]) + ", of which " + usdfc_of(a["available"]) + " are not locked");
}

void print_warm_account(context& c, const json::value& a) {
  const auto began = chain_began(c);
  c.line(fill("account     {ethAddress} ({address})", a));
  print_warm_funds(c, a);
  c.line("rent        " + usdfc_of(a["rent"]) + " a month");
  if (a["onlyCatalog"].boolean())
    c.line("            No data is left, so only the catalog stays rented. `weir warm end` ends that.");
  if (a["ended"].boolean() && a["funds"].text != "0")
    c.line("            The rent is being ended. The node withdraws the funds as they become free.");
  if (has_forecast(a)) {
    c.line("fees        " + usdfc_of(a["recentFees"]) + " in the last 30 days");
    c.line("forecast    " + usdfc_of(a["monthlyCost"]) + " a month, of which " + usdfc_of(a["monthlyFees"])
           + " are fees");
    c.line("reserves    " + usdfc_of(a["reserves"]) + "; the next refill takes " + usdfc_of(a["nextRefill"]));
    if (a["messageGas"].text != "0")
      c.line("gas         up to " + fil_of(a["messageGas"]) + " for the last message");
  }
  if (a["topUpBy"].i64().value_or(-1) >= 0)
    c.line("top up by   " + top_up_cell(c, a));
  if (a["keptUntil"].i64().value_or(-1) >= 0)
    c.line("kept until  " + day_column("", "keptUntil", began).cell(a));
  c.line("prices      " + usdfc_of(a["tibPrice"]) + " a TiB and " + usdfc_of(a["setPrice"])
         + " a data set, each month");
  for (const auto& b : a["budgets"].items)
    c.line("budget      " + usdfc_of(b["used"]) + " of " + usdfc_of(b["limit"]) + " a month"
           + (b["owner"].text.empty() ? "" : " for " + b["owner"].text));
  if (a.has("newInstanceBudget"))
    c.line("budget      " + usdfc_of(a["newInstanceBudget"]) + " a month for each new FFS instance");
  if (a["problem"]["code"].text != "none")
    c.line("problem     " + a["problem"]["message"].text);
  if (!a["sets"].items.empty())
    print_table(c,
                {{"SET", "{dataSet}"},
                 {"PROVIDER", "{provider}"},
                 {"PIECES", "{pieces}"},
                 day_column("PROVEN", "provenAt", began),
                 day_column("UNPROVEN SINCE", "unprovenSince", began),
                 day_column("END", "end", began)},
                a["sets"].items);
}

result<int> show_warm_account(context& c, api_request request) {
  request.parameters = {{"refresh", "true"}};
  return with_printer(print_warm_account)(c, request);
}

/// A bare number would be attoUSDFC, which is rarely meant.
result<int> deposit_funds(context& c, const api_request& request) {
  if (!is_usdfc_amount(c.argument(0)))
    return fail(errc::usage, "Write the amount as in 10USDFC. For FIL, use `weir wallet add-escrow`.", c.argument(0));
  return as_line("{message}")(c, request);
}

result<json::value> await_withdrawal(context& c) {
  while (true) {
    WEIR_TRY(const auto node, c.node().get("/node"));
    WEIR_TRY(auto account, c.node().get("/warm"));
    if (account["funds"].text == "0")
      return account;
    if (!account["ended"].boolean())
      return fail(errc::cancelled, "The node has new data or a new deposit, so the rent goes on.");
    if (account["fil"].text == "0")
      return fail(errc::insufficient_funds,
                  fill("The withdrawal needs gas. Send a little FIL to {ethAddress}.", account));
    WEIR_CHECK(await_event(c.node(), {{"from", node["revision"].text}}, max_event_wait, [](const json::value& e) {
      return e["kind"].text.starts_with("warm.") || e["kind"].text == "archive.changed";
    }));
  }
}

result<int> end_warm_rent(context& c, const api_request& request) {
  WEIR_TRY(auto account, request.send(c));
  const auto vaults = c.node().get("/vaults").value_or({})["items"];
  const bool keeps_data =
      !vaults.items.empty() && c.node().get("/status").value_or({})["contents"]["count"].u64().value_or(0) > 0;
  if (keeps_data
      && std::ranges::none_of(vaults.items, [](const json::value& v) { return v["sharesDisk"].text.empty(); }))
    c.note("warning: the vault is on the same disk as the node's data or a backup's source, so one failure can take "
           "both.");
  if (c.given().has("dry-run"))
    return c.print(account, std::string{keeps_data ? "It would keep the data in the vaults alone, end "
                                                   : "It would remove the catalog, end "}
                                + counted(account["sets"].items.size(), "data set") + ", and withdraw what is left of "
                                + usdfc_of(account["funds"]) + ".");
  if (c.given().has("wait")) {
    if (account["funds"].text != "0")
      c.note("Waiting until the deposit is withdrawn. That takes up to 31 days if a provider does not respond. If you "
             "interrupt this command, the running node goes on.");
    WEIR_TRY(account, await_withdrawal(c));
  }
  if (account["funds"].text != "0")
    return c.print(account, "The rent ends. Keep the node running until `weir warm` shows no deposit: it ends "
                                + counted(account["sets"].items.size(), "data set") + ", and withdraws what is left of "
                                + usdfc_of(account["funds"]) + ".");
  return c.print(account,
                 "The rent has ended. The wallet has " + usdfc_of(account["tokens"])
                     + ", which `weir wallet send ADDRESS allUSDFC` sends on. After that, `allFIL` sends its FIL.");
}

/// The amount for the API, which has `all` without a unit.
json::value usdfc_member(const std::string& amount) {
  return json_string(ascii_lower(amount) == "allusdfc" ? "all" : amount);
}

result<int> set_warm_budget(context& c, const api_request& request) {
  if (const auto& amount = c.argument(0); amount != "none" && amount != "0" && !is_usdfc_amount(amount))
    return fail(errc::usage, "Write the monthly budget as in 5USDFC, or `none`.", amount);
  return as_line("The budget is {0}.")(c, request);
}

} // namespace

std::string usdfc_of(const json::value& atto) {
  const auto amount = token_amount::parse(atto.text);
  return amount ? warm::rounded_usdfc_text(*amount) : "unknown";
}

std::string top_up_text(const json::value& top_up) {
  return fill(top_up["date"].text.empty() ? "epoch {by}. {instruction}" : "{date}. {instruction}", top_up);
}

void print_warm_wallet(context& c) {
  const auto account = c.node().get("/warm");
  if (!account || (*account)["readAt"].i64().value_or(-1) < 0)
    return;
  c.line("");
  c.line(fill("Warm storage is paid by {ethAddress} ({address}):", *account));
  print_warm_funds(c, *account);
}

void print_warm_forecast(context& c) {
  const auto account = c.node().get("/warm");
  if (account && has_forecast(*account) && (*account)["topUpBy"].i64().value_or(-1) >= 0)
    c.line("  account   " + usdfc_of((*account)["monthlyCost"])
           + " a month for the whole node, with sets and fees; top up by " + top_up_cell(c, *account));
}

result<int> withdraw_funds(context& c, const api_request& request) {
  const auto& amount = c.argument(0);
  if (!is_usdfc_amount(amount))
    return as_line("{message}")(c, request);
  api_request of_warm{"POST", "/warm/withdraw", {}, {}};
  member_at(of_warm.body, "amount") = usdfc_member(amount);
  return as_line("{message}")(c, of_warm);
}

result<int> send_funds(context& c, const api_request& request) {
  const bool is_all_fil = ascii_lower(c.argument(1)) == "allfil";
  if (!is_all_fil && !is_usdfc_amount(c.argument(1)))
    return as_line("{message}")(c, request);
  if (c.given().has("wallet"))
    return fail(errc::usage, "USDFC and allFIL are sent from the account of warm storage, so --wallet does not apply.");
  api_request of_warm{"POST", "/warm/send", {}, {}};
  member_at(of_warm.body, "to") = json_string(c.argument(0));
  member_at(of_warm.body, "amount") = is_all_fil ? json_string("allFIL") : usdfc_member(c.argument(1));
  return as_line("{message}")(c, of_warm);
}

std::vector<command> warm_commands() {
  return {
      api_command("warm", "warm.get refresh", "", show_warm_account),
      api_command("warm budget AMOUNT", "warm.budget", "5USDFC --owner ann", set_warm_budget),
      api_command("warm end", "warm.end", "--wait", end_warm_rent,
                  {{"wait", "", "wait until the funds are in the wallet", false, {}, not_sent}}),
      api_command("wallet deposit AMOUNT", "warm.deposit", "10USDFC", deposit_funds),
  };
}

} // namespace weir::cli
