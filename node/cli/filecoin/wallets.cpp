// wallet ls, new, import, export, default, balance, send, add-escrow, withdraw, seed, restore.
#include "messages/types/text.hpp"
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/seed_input.hpp"
#include "node/cli/support/api_command.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/text_file.hpp"

namespace weir::cli {

namespace {

result<int> ls_wallets(context& c, const api_request& request) {
  auto columns = wallet_columns("{isDefault:yes}");
  WEIR_TRY(const auto wallets, request.send(c));
  if (wallets["next"].text.empty() // networks from version 29 on have no DataCap
      && std::ranges::all_of(wallets["items"].items, [](auto& w) { return fill("{datacap:datacap}", w).empty(); }))
    std::erase_if(columns, [](const column& each) { return each.heading == "DATACAP"; });
  std::map<std::string, std::string> names{{"", ""}}; // of the instances that exist; the node's addresses have none
  if (c.given().has("all")) {
    WEIR_CHECK(c.node().each("/ffs/instances", {}, [&](const json::value& i) {
      names[i["id"].text] = i[i["name"].text.empty() ? "id" : "name"].text;
      return true;
    }));
    columns.emplace_back("INSTANCE", [&](const json::value& w) {
      const auto found = names.find(w["instance"].text);
      return found != names.end() ? found->second : w["instance"].text + " (deleted)";
    });
  }
  auto listed = list_all(c, {{request.path, request.parameters}}, columns, [&](const json::value& w) {
    return names.contains(w["instance"].text) || w["balance"].text != "0" || w["escrow"].text != "0";
  });
  if (listed && !c.json())
    print_warm_wallet(c);
  return listed;
}

/// A key never stands in the arguments, where other users could read it; an address of one may.
result<int> import_wallet(context& c, api_request request) {
  const auto addr = filecoin::parse_address(c.argument(0));
  WEIR_TRY(auto secret, addr && addr->kind() == address::protocol::bls ? c.argument(0)
                                                                       : read_secret_text(c.argument(0), "key file"));
  member_at(request.body, "secret") = json_string(secret);
  WEIR_TRY(auto imported, request.send(c));
  if (ascii_lower(secret).starts_with("0x"))
    c.note("This is the key's f1 address. Funds that a browser wallet shows for the same key are at its 0x (f410) "
           "address; send them here to use them.");
  return c.print(imported, imported["addr"].text);
}

result<int> balance(context& c) {
  WEIR_TRY(auto of, c.given().arguments.empty() ? default_address(c) : c.argument(0));
  WEIR_TRY(const auto w, c.node().get("/wallets/" + coded(of)));
  auto words = fill("{balance:fil}, in escrow {escrow:fil}", w);
  if (!w["escrow"].is_null())
    words += fill(" of which {locked:fil} are locked", w);
  if (auto cap = fill("{datacap:datacap}", w); !cap.empty())
    words += "; " + cap + " of DataCap";
  c.print(w, words);
  const auto& why = w["problem"];
  return why.is_null() ? 0 : c.fail(fail(errc_from_name(why["code"].text), why["message"].text));
}

/// Whoever looks over a shoulder sees them, too: they are shown on request only.
api_output as_secret(const char* pattern) {
  return [pattern](context& c, const api_request& request) -> result<int> {
    if (!c.given().has("yes"))
      return fail(errc::usage, "Anyone who sees this secret can spend the funds. Pass --yes to print it.");
    restrict_output_file();
    return as_line(pattern)(c, request);
  };
}

/// The words count as shown only after they were written out.
result<int> show_seed_words(context& c, const api_request& request) {
  auto preview = request;
  member_at(preview.body, "preview") = json::scalar(true);
  WEIR_TRY(const int status, as_secret("{words}")(c, preview));
  if (status == 0 && c.out().flush())
    WEIR_CHECK(request.send(c));
  return status;
}

void print_seed(context& c, const json::value& seed) {
  c.line(fill("seed {id}, path {path}, the next index is {next}", seed));
  for (const auto& a : seed["notFromSeed"].items)
    c.line("not derived from this seed, so back up its key: " + a.text);
}

void print_restored(context& c, const json::value& restored) {
  auto payer = default_address(c);
  bool pays = false;
  for (const auto& a : restored["addresses"].items) {
    c.line(a.text);
    pays = pays || (payer && a.text == *payer);
  }
  if (payer && !pays)
    c.note("Deals are still paid from " + *payer + ". Change that with `weir wallet default ADDRESS`.");
}

/// Words never stand in the arguments, where other users could read them.
result<int> restore_wallet(context& c, api_request request) {
  WEIR_TRY(const auto words, read_seed_words());
  member_at(request.body, "words") = json_string(words);
  return with_printer(print_restored)(c, request);
}

} // namespace

std::vector<command> wallet_commands() {
  const option wallet{"wallet", "WALLET", "the address to use (default: the node's default address)",
                      false,    {},       not_sent};
  return {
      api_command(
          "wallet ls", "wallets.list", "--all", ls_wallets,
          {{"all", "", "include the addresses of FFS instances, and of deleted instances if they still hold funds"}}),
      api_command("wallet new", "wallets.create", "--name savings", as_line("{addr}")),
      api_command("wallet import FILE|ADDRESS", "wallets.import secret -", "key.txt", import_wallet)
          .with_summary(
              "Import a key. FILE (- for standard input) holds it in hex, base64 or Lotus's export format. ADDRESS "
              "is an f3 address that the Lotus node of --chain signs for."),
      api_command("wallet export WALLET", "wallets.export", "f1… --yes", as_secret("{secret}")),
      api_command("wallet default WALLET", "wallets.default", "savings", as_line("{addr}")),
      api_command("wallet seed", "wallets.seed", "", with_printer(print_seed))
          .with_summary("Show the seed's id, and the addresses that it does not cover."),
      api_command("wallet seed show", "wallets.seed.show", "--yes", show_seed_words),
      api_command("wallet restore", "wallets.restore words", "--addresses 3 < words", restore_wallet)
          .with_summary("Restore addresses from the seed words on standard input."),
      {"wallet balance [WALLET]", "Show the balance of an address, or of the default address.", "", balance},
      api_command("wallet send ADDRESS AMOUNT", "wallets.send to", "f1… 2FIL", send_funds, {wallet})
          .with_summary("Send FIL to ADDRESS, or USDFC to a 0x address. `allUSDFC` and `allFIL` empty the wallet of "
                        "warm storage. Operator only."),
      api_command("wallet add-escrow AMOUNT", "wallets.escrow", "2FIL", as_line("{message}"), {wallet}),
      api_command("wallet withdraw AMOUNT", "wallets.withdraw", "all", withdraw_funds, {wallet})
          .with_summary("Withdraw unused FIL from the market escrow, or USDFC from warm storage. AMOUNT can be `all` "
                        "or `allUSDFC`."),
  };
}

} // namespace weir::cli
