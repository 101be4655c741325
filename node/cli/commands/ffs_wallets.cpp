// ffs wallet ls, new, default, send, fund, sign, verify: the addresses of an instance.
#include "node/cli/commands/ffs_shared.hpp"

namespace weir::cli {

namespace {

result<int> verify_signature(context& c, const api_request& request) {
  WEIR_TRY(const auto answer, request.send(c));
  const bool valid = answer["valid"].boolean();
  c.print(answer, valid ? "valid" : "not valid: the signature does not match this address and message");
  return valid ? 0 : 1;
}

} // namespace

std::vector<command> ffs_wallet_commands() {
  const option wallet{"wallet", "WALLET", "the instance's address to use (default: its default address)",
                      false,    {},       not_sent};
  return {
      api_command("ffs wallet ls", "GET /ffs/instances/{instance}/wallets",
                  "List the addresses of an instance with balance, escrow and DataCap.", "",
                  as_table(wallet_columns("{default:yes}"))),
      api_command("ffs wallet new NAME", "POST /ffs/instances/{instance}/wallets",
                  "Create an address for an instance. The first one becomes its default.", "archive --default",
                  as_line("{addr}"), {{"default", "", "make it the default address"}}),
      api_command("ffs wallet default WALLET", "POST /ffs/instances/{instance}/wallets/{addr}/default",
                  "Set the address that pays for an instance's deals.", "archive", as_line("{addr}")),
      api_command("ffs wallet send ADDRESS AMOUNT", "POST /ffs/instances/{instance}/wallets/{addr}/send to",
                  "Send FIL from an instance's address.", "f1… 2FIL", as_line("{message}"), {wallet}),
      api_command("ffs wallet fund AMOUNT", "POST /ffs/instances/{instance}/wallets/{addr}/fund",
                  "Send FIL from the node's default address to an instance (operator only).", "5FIL --instance team-a",
                  as_line("{message}"), {wallet}),
      api_command("ffs wallet sign HEX", "POST /ffs/instances/{instance}/wallets/{addr}/sign message",
                  "Sign a message of up to 64 KiB. HEX is the message in hex, or - for raw standard input.",
                  "68656c6c6f", as_line("{signature}"), {wallet}),
      api_command("ffs wallet verify ADDRESS HEX SIGNATURE", "POST /ffs/verify address message",
                  "Verify a signature of any address. HEX is the message in hex, or - for raw standard input.",
                  "f1… 68656c6c6f 01…", verify_signature),
  };
}

} // namespace weir::cli
