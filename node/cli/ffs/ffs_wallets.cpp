// ffs wallet ls, new, default, send, fund, sign, verify: the addresses of an instance.
#include "node/cli/ffs/ffs_shared.hpp"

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
      api_command("ffs wallet ls", "ffs.wallets.list", "", as_table(wallet_columns("{default:yes}"))),
      api_command("ffs wallet new NAME", "ffs.wallets.create", "archive --default", as_line("{addr}")),
      api_command("ffs wallet default WALLET", "ffs.wallets.default", "archive", as_line("{addr}")),
      api_command("ffs wallet send ADDRESS AMOUNT", "ffs.wallets.send to", "f1… 2FIL", as_line("{message}"), {wallet})
          .with_summary("Send FIL from an instance to ADDRESS."),
      api_command("ffs wallet fund AMOUNT", "ffs.wallets.fund", "5FIL --instance team-a", as_line("{message}"),
                  {wallet}),
      api_command("ffs wallet sign HEX", "ffs.wallets.sign message", "68656c6c6f", as_line("{signature}"), {wallet})
          .with_summary("Sign a message of up to 64 KiB. HEX is the message in hex, or - for raw standard input."),
      api_command("ffs wallet verify ADDRESS HEX SIGNATURE", "ffs.verify address message", "f1… 68656c6c6f 01…",
                  verify_signature)
          .with_summary("Verify a signature of any address. HEX is the message in hex, or - for raw standard input."),
  };
}

} // namespace weir::cli
