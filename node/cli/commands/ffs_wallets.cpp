// ffs wallet ls, new, default, send, fund, sign, verify: the addresses of an instance.
#include "adapters/json/writer.hpp"
#include "messages/types/bytes.hpp"
#include "node/cli/commands/ffs_shared.hpp"

#include <iostream>
#include <iterator>

namespace weir::cli {

namespace {

constexpr std::size_t most_signed = 64 << 10; ///< bytes that the node signs at once

std::string wallets_path(context& c) {
  return instance_path(c) + "/wallets";
}

int list_addresses(context& c) {
  return list_items(c, wallets_path(c), {}, {"ADDRESS", "NAME", "BALANCE", "ESCROW", "LOCKED", "DATACAP", "DEFAULT"},
                    [](const json::value& w) {
                      return std::vector<std::string>{w["addr"].text,
                                                      w["name"].text,
                                                      fil_of(w["balance"]),
                                                      fil_of(w["escrow"]),
                                                      fil_of(w["locked"]),
                                                      datacap_of(w["datacap"]),
                                                      w["default"].boolean() ? "yes" : ""};
                    });
}

int new_address(context& c) {
  json::writer w;
  w.begin_object().member("name", c.argument(0)).member("default", c.given().has("default")).end_object();
  return show_answer(c, c.node().send("POST", wallets_path(c), w.take()), "addr");
}

int set_default_address(context& c) {
  return show_answer(c, c.node().send("POST", wallets_path(c) + "/" + coded(c.argument(0)) + "/default", "{}"), "addr");
}

/// Of --wallet, else the one that pays for the instance's deals.
result<std::string> address_path(context& c) {
  auto address = c.given().get("wallet");
  if (address.empty()) {
    WEIR_TRY(auto all, c.node().get(wallets_path(c)));
    for (const auto& w : all["items"].items)
      if (w["default"].boolean())
        address = w["addr"].text;
  }
  if (address.empty())
    return fail(errc::not_found, "The instance has no address of its own; make one with `weir ffs wallet new NAME`.");
  return wallets_path(c) + "/" + coded(address);
}

int move_fil(context& c, const std::string& how, const std::string& body) {
  auto path = address_path(c);
  return path ? show_answer(c, c.node().send("POST", *path + how, body), "message") : c.fail(path.error());
}

int send_from_address(context& c) {
  json::writer w;
  w.begin_object().member("to", c.argument(0)).member("amount", c.argument(1)).end_object();
  return move_fil(c, "/send", w.take());
}

int fund_address(context& c) {
  return move_fil(c, "/fund", one_member("amount", c.argument(0)));
}

/// In hex, or "-" for the bytes of standard input.
result<std::string> message_in_hex(const std::string& given) {
  if (given != "-")
    return given;
  std::string text;
  for (std::istreambuf_iterator<char> at{std::cin}, end; at != end && text.size() <= most_signed; ++at)
    text += *at;
  if (text.size() > most_signed)
    return fail(errc::too_large, "The message is too long to be signed; sign its hash.", "",
                std::to_string(most_signed) + " bytes");
  return to_hex(as_bytes(text));
}

int sign_message(context& c) {
  auto message = message_in_hex(c.argument(0));
  auto path = message ? address_path(c) : message;
  if (!path)
    return c.fail(path.error());
  return show_answer(c, c.node().send("POST", *path + "/sign", one_member("message", *message)), "signature");
}

int verify_signature(context& c) {
  auto message = message_in_hex(c.argument(1));
  if (!message)
    return c.fail(message.error());
  json::writer w;
  w.begin_object().member("address", c.argument(0)).member("message", *message);
  w.member("signature", c.argument(2)).end_object();
  auto said = c.node().send("POST", "/ffs/verify", w.take());
  if (!said)
    return c.fail(said.error());
  bool valid = (*said)["valid"].boolean();
  c.json() ? c.object(*said) : c.line(valid ? "valid" : "not valid: another address, or other bytes");
  return valid ? 0 : 1;
}

} // namespace

std::vector<command> ffs_wallet_commands() {
  const option wallet{"wallet", "ADDRESS", "this one of its addresses; otherwise the one that pays for its deals"};
  return {
      {"ffs wallet ls",
       "",
       "List the addresses of an instance with balance, escrow and DataCap.",
       "weir ffs wallet ls",
       {instance_option},
       0,
       0,
       list_addresses},
      {"ffs wallet new",
       "NAME",
       "Make a new address; the first one pays for the instance's deals.",
       "weir ffs wallet new archive --default",
       {instance_option, {"default", "", "it pays from now on"}},
       1,
       1,
       new_address},
      {"ffs wallet default",
       "ADDRESS",
       "Pay for the instance's deals from this address of it.",
       "weir ffs wallet default f1…",
       {instance_option},
       1,
       1,
       set_default_address},
      {"ffs wallet send",
       "ADDRESS AMOUNT",
       "Send FIL from an address of the instance.",
       "weir ffs wallet send f1… 2FIL",
       {instance_option, wallet},
       2,
       2,
       send_from_address},
      {"ffs wallet fund",
       "AMOUNT",
       "Send FIL from the node's default address to one of an instance (operator).",
       "weir ffs wallet fund 5FIL --instance ID",
       {instance_option, wallet},
       1,
       1,
       fund_address},
      {"ffs wallet sign",
       "HEX",
       "Sign bytes: in hex, or '-' for those of the standard input.",
       "weir ffs wallet sign 68656c6c6f",
       {instance_option, wallet},
       1,
       1,
       sign_message},
      {"ffs wallet verify",
       "ADDRESS HEX SIGNATURE",
       "Check a signature of any address over bytes: in hex, or '-' for the standard input.",
       "weir ffs wallet verify f1… 68656c6c6f 01…",
       {},
       3,
       3,
       verify_signature},
  };
}

} // namespace weir::cli
