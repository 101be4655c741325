// wallet ls, new, import, export, default, balance, send, add-escrow, withdraw, seed, restore.
#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "messages/types/token_amount.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/units.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/text_file.hpp"

namespace weir::cli {

namespace {

int ls_wallets(context& c) {
  return list_items(c, "/wallets", {}, {"ADDRESS", "NAME", "BALANCE", "ESCROW", "LOCKED", "DATACAP", "DEFAULT"},
                    [](const json::value& w) {
                      return std::vector<std::string>{w["addr"].text,
                                                      w["name"].text,
                                                      fil_of(w["balance"]),
                                                      fil_of(w["escrow"]),
                                                      fil_of(w["locked"]),
                                                      datacap_of(w["datacap"]),
                                                      w["isDefault"].boolean() ? "yes" : ""};
                    });
}

int make(context& c) {
  return show_answer(c, c.node().send("POST", "/wallets", one_member("name", c.given().get("name"))), "addr");
}

/// A key never stands in the arguments, where other users could read it; an address of one may.
result<std::string> read_secret(const std::string& from) {
  if (auto addr = filecoin::parse_address(from); addr && addr->kind() == address::protocol::bls)
    return from;
  return read_secret_text(from, "key file");
}

int import(context& c) {
  auto secret = read_secret(c.argument(0));
  if (!secret)
    return c.fail(secret.error());
  json::writer w;
  w.begin_object().member("name", c.given().get("name")).member("secret", *secret).end_object();
  auto imported = c.node().send("POST", "/wallets/import", w.take());
  if (imported && ascii_lower(*secret).starts_with("0x"))
    c.note("This is the key's f1 address. Funds that a browser wallet shows for the same key are at its 0x (f410) "
           "address; send them here to use them.");
  return show_answer(c, imported, "addr");
}

int choose_default(context& c) {
  return show_answer(c, c.node().send("POST", "/wallets/" + coded(c.argument(0)) + "/default", "{}"), "addr");
}

result<std::string> default_address(context& c) {
  WEIR_TRY(auto all, c.node().get("/wallets"));
  for (const auto& w : all["items"].items)
    if (w["isDefault"].boolean())
      return w["addr"].text;
  return fail(errc::not_found, "The node has no address yet; make one with `weir wallet new`.");
}

int balance(context& c) {
  auto of = c.given().arguments.empty() ? default_address(c) : result<std::string>{c.argument(0)};
  auto found = of ? c.node().get("/wallets/" + coded(*of)) : of.error();
  if (!found)
    return c.fail(found.error());
  const auto& w = *found;
  auto words = fil_of(w["balance"]) + ", in escrow " + fil_of(w["escrow"]);
  if (!w["escrow"].is_null())
    words += " of which " + fil_of(w["locked"]) + " are locked";
  if (auto cap = datacap_of(w["datacap"]); !cap.empty())
    words += "; " + cap + " of DataCap";
  c.json() ? c.object(w) : c.line(words);
  const auto& why = w["problem"];
  return why.is_null() ? 0 : c.fail(fail(errc_from_name(why["code"].text), why["message"].text));
}

/// Of --wallet, or of the default address.
int pay(context& c, const std::string& how, const std::string& body) {
  auto wallet = c.given().has("wallet") ? c.given().get("wallet") : default_address(c);
  if (!wallet)
    return c.fail(wallet.error());
  return show_answer(c, c.node().send("POST", "/wallets/" + coded(*wallet) + how, body), "message");
}

int add_escrow(context& c) {
  return pay(c, "/escrow", one_member("amount", c.argument(0)));
}

int withdraw(context& c) {
  return pay(c, "/withdraw", one_member("amount", c.argument(0)));
}

int send(context& c) {
  json::writer w;
  w.begin_object().member("to", c.argument(0)).member("amount", c.argument(1)).end_object();
  return pay(c, "/send", w.take());
}

// ---- secrets

/// Whoever looks over a shoulder sees them, too: they are shown on request only.
result<json::value> shown_secret(context& c, const std::string& path) {
  if (!c.given().has("yes"))
    return fail(errc::usage, "Whoever sees this can spend what is there; say --yes to see it.");
  return c.node().send("POST", path, R"({"yes":true})");
}

int seed(context& c) {
  auto info = c.node().get("/wallets/seed");
  if (!info)
    return c.fail(info.error());
  if (c.json()) {
    c.object(*info);
    return 0;
  }
  c.line("seed " + (*info)["id"].text + ", path " + (*info)["path"].text + ", the next index is "
         + (*info)["next"].string());
  for (const auto& a : (*info)["notFromSeed"].items)
    c.line("not from this seed, keep a copy of its key: " + a.text);
  return 0;
}

int seed_show(context& c) {
  return show_answer(c, shown_secret(c, "/wallets/seed/show"), "words");
}

int export_one(context& c) {
  return show_answer(c, shown_secret(c, "/wallets/" + coded(c.argument(0)) + "/export"), "secret");
}

/// Words never stand in the arguments, where other users could read them.
result<std::string> read_words() {
  WEIR_TRY(auto raw, read_secret_file("-", "seed"));
  WEIR_TRY(auto words, decode_text(raw));
  if (trim_spaces(words).empty())
    return fail(errc::invalid_argument, "There are no words in the standard input.");
  return words;
}

int restore_wallet(context& c) {
  const auto& g = c.given();
  auto words = read_words();
  if (!words)
    return c.fail(words.error());
  json::writer w;
  w.begin_object().member("words", *words).member("replace", g.has("replace"));
  for (const char* name : {"addresses", "gap"})
    if (g.has(name)) {
      auto number = parse_number(g.get(name));
      if (!number)
        return c.fail(number.error());
      w.member(name, *number);
    }
  w.end_object();
  auto done = c.node().send("POST", "/wallets/restore", w.take());
  if (!done || c.json())
    return show_answer(c, done, "id");
  auto payer = default_address(c);
  bool pays = false;
  for (const auto& a : (*done)["addresses"].items) {
    c.line(a.text);
    pays = pays || (payer && a.text == *payer);
  }
  if (payer && !pays)
    c.note("Deals are still paid from " + *payer + "; `weir wallet default ADDRESS` changes that.");
  return 0;
}

} // namespace

std::vector<command> wallet_commands() {
  return {
      {"wallet ls", "", "List the node's addresses with their balances.", "weir wallet ls", {}, 0, 0, ls_wallets},
      {"wallet new",
       "",
       "Make a new key.",
       "weir wallet new --name savings",
       {{"name", "NAME", "what to call it"}},
       0,
       0,
       make},
      {"wallet import",
       "FILE|ADDRESS",
       "Take a key over: hex, base64 or Lotus' export, in a file or '-'; or an f3 address whose key the Lotus node of "
       "--chain "
       "has.",
       "weir wallet import key.txt",
       {{"name", "NAME", "what to call it"}},
       1,
       1,
       import},
      {"wallet export",
       "ADDRESS",
       "Show the key of an address as Lotus exports it.",
       "weir wallet export f1… --yes",
       {{"yes", "", "show the secret"}},
       1,
       1,
       export_one},
      {"wallet default",
       "ADDRESS",
       "Pay from this address what has none of its own.",
       "weir wallet default f1…",
       {},
       1,
       1,
       choose_default},
      {"wallet seed",
       "",
       "Say which seed new keys come from, and which keys do not.",
       "weir wallet seed",
       {},
       0,
       0,
       seed},
      {"wallet seed show",
       "",
       "Show the 24 words of the seed, to be written down.",
       "weir wallet seed show --yes",
       {{"yes", "", "show the secret"}},
       0,
       0,
       seed_show},
      {"wallet restore",
       "",
       "Bring the addresses of a seed back; its words come from the standard input.",
       "weir wallet restore --addresses 3 < words",
       {{"addresses", "NUMBER", "so many; otherwise those that the chain knows"},
        {"gap", "NUMBER", "how many unused ones in a row end the search; 20 otherwise"},
        {"replace", "", "new keys come from this seed, though there is another"}},
       0,
       0,
       restore_wallet},
      {"wallet balance",
       "[ADDRESS]",
       "Show a balance (of the default address).",
       "weir wallet balance",
       {},
       0,
       1,
       balance},
      {"wallet send",
       "ADDRESS AMOUNT",
       "Send FIL to an address.",
       "weir wallet send f1… 2FIL",
       {{"wallet", "ADDRESS", "from this address; the default one otherwise"}},
       2,
       2,
       send},
      {"wallet add-escrow",
       "AMOUNT",
       "Move FIL into the market escrow.",
       "weir wallet add-escrow 2FIL",
       {{"wallet", "ADDRESS", "of this address; the default one otherwise"}},
       1,
       1,
       add_escrow},
      {"wallet withdraw",
       "AMOUNT",
       "Take FIL that no deal needs back out of the market escrow; 'all' is as much as there is.",
       "weir wallet withdraw all",
       {{"wallet", "ADDRESS", "of this address; the default one otherwise"}},
       1,
       1,
       withdraw},
  };
}

} // namespace weir::cli
