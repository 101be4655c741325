#include "node/cli/commands/warm.hpp"

#include "actors/model/warm/payer.hpp"
#include "messages/types/text.hpp"

namespace weir::cli {

namespace {

bool is_usdfc_amount(const std::string& text) {
  return ascii_lower(text).ends_with("usdfc");
}

/// There is none while no rent runs, or from a cluster with older members.
bool has_forecast(const json::value& account) {
  return account.has("monthlyCost") && account["monthlyCost"].text != "0";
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
  if (has_forecast(a)) {
    c.line("fees        " + usdfc_of(a["recentFees"]) + " in the last 30 days");
    c.line("forecast    " + usdfc_of(a["monthlyCost"]) + " a month, of which " + usdfc_of(a["monthlyFees"])
           + " are fees");
    c.line("reserves    " + usdfc_of(a["reserves"]) + "; the next refill takes " + usdfc_of(a["nextRefill"]));
    if (a["messageGas"].text != "0")
      c.line("gas         up to " + fil_of(a["messageGas"]) + " for the last message");
  }
  if (a["topUpBy"].i64().value_or(-1) >= 0) {
    c.line("top up by   " + day_column("", "topUpBy", began).cell(a));
    c.line("kept until  " + day_column("", "keptUntil", began).cell(a));
  }
  c.line("prices      " + usdfc_of(a["tibPrice"]) + " a TiB and " + usdfc_of(a["setPrice"])
         + " a data set, each month");
  for (const auto& b : a["budgets"].items)
    c.line("budget      " + usdfc_of(b["used"]) + " of " + usdfc_of(b["limit"]) + " a month"
           + (b["owner"].text.empty() ? "" : " for " + b["owner"].text));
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
           + " a month for the whole node, with sets and fees; top up by "
           + day_column("", "topUpBy", chain_began(c)).cell(*account));
}

result<int> withdraw_funds(context& c, const api_request& request) {
  const auto& amount = c.argument(0);
  if (!is_usdfc_amount(amount))
    return as_line("{message}")(c, request);
  api_request of_warm{"POST", "/warm/withdraw", {}, {}};
  member_at(of_warm.body, "amount") = json_string(ascii_lower(amount) == "allusdfc" ? "all" : amount);
  return as_line("{message}")(c, of_warm);
}

std::vector<command> warm_commands() {
  return {
      api_command("warm", "warm.get refresh", "", show_warm_account),
      api_command("warm budget AMOUNT", "warm.budget", "5USDFC --owner ann", set_warm_budget),
      api_command("wallet deposit AMOUNT", "warm.deposit", "10USDFC", deposit_funds),
  };
}

} // namespace weir::cli
