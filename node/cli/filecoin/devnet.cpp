// devnet advance, providers, set, add-provider, fund, datacap: the control of a
// devnet, through the node that runs it or, with --control, of one that runs alone.
#include "messages/types/units.hpp"
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

namespace {

result<int> advance_clock(context& c) {
  WEIR_TRY(auto epochs, parse_duration(c.argument(0)));
  WEIR_TRY(auto answer, c.node().send("POST", "/devnet/advance", R"({"epochs":)" + std::to_string(epochs) + "}"));
  return c.print(answer, "the chain advanced by " + epochs_text(epochs));
}

result<int> providers(context& c) {
  WEIR_TRY(const auto all, c.node().get("/devnet/providers"));
  for (const auto& p : all.is_array() ? all.items : all["items"].items) {
    c.print(p, fill("{id}  {name}  {country}", p));
    if (!c.json())
      for (const auto& [key, value] : p["behaviour"].members)
        c.line("    " + key + "=" + value.string());
  }
  return 0;
}

result<int> warm_storage_state(context& c) {
  WEIR_TRY(const auto state, c.node().get("/devnet/warm"));
  c.print(state, fill("Warm Storage {version}, chain id {chainId}, a proof every {provingPeriod} epochs", state));
  if (c.json())
    return 0;
  for (const auto& provider : state["providers"].items) {
    auto line = fill("{id}  {url} ", provider);
    for (const auto& [key, value] : provider["settings"].members)
      line += value.text == "on" ? " " + key : "";
    c.line(line);
    for (const auto& set : state["sets"].items)
      if (set["provider"].text == provider["id"].text)
        c.line(fill("    set {id} of {payer}  proofs={provenPeriods}", set) + "  pieces="
               + std::to_string(set["pieces"].items.size()) + (set["end"].text == "0" ? "" : fill("  end={end}", set)));
  }
  return 0;
}

result<int> set_provider(context& c) {
  json::value changes;
  for (const auto& pair : std::span{c.given().arguments}.subspan(1)) {
    auto equals = pair.find('=');
    if (equals == pair.npos || equals == 0)
      return fail(errc::usage, "A setting must have the form key=value.", pair);
    member_at(changes, pair.substr(0, equals)) = json_string(pair.substr(equals + 1));
  }
  WEIR_TRY(auto answer, c.node().send("POST", "/devnet/providers/" + coded(c.argument(0)), changes.dump()));
  return c.print(answer, c.argument(0) + " is updated");
}

} // namespace

std::vector<command> devnet_commands() {
  const option control{"control", "URL", "control URL of a standalone devnet, as `weir devnet` prints it",
                       false,     {},    not_sent};
  return {
      {"devnet advance DURATION", "Move the devnet's clock forward.", "2d", advance_clock, {control}},
      api_command("devnet clock MODE", "POST /devnet/clock", "still", as_line("the devnet's clock is {0}"), {control})
          .with_summary("Set the devnet's clock. MODE is automatic (fast only while deals need it), still or fast."),
      {"devnet providers", "List the devnet's providers and their settings.", "", providers, {control}},
      {"devnet warm",
       "List the devnet's warm providers, their active switches and their data sets.",
       "",
       warm_storage_state,
       {control}},
      api_command("devnet contracts VERSION", "POST /devnet/warm contracts", "1.6.0",
                  as_line("the Warm Storage contracts are now {0}"), {control})
          .with_summary(
              "Switch the devnet's Warm Storage contracts and their prices to a release from 1.3.1 to 1.6.0."),
      {"devnet set PROVIDER key=value…",
       "Change the settings of a devnet provider. Switches (on or off): boost, offline, hang, faulty, unsealed, "
       "never-publish, never-seal, wrong-commp, lose-answer, disconnect, hide-reasons, corrupt-retrieval, "
       "short-retrieval, offline-deals, paused, queued, boost-defaults, http-retrieval, fail-sealing, websocket. "
       "Numbers: price and verified-price (attoFIL per GiB and epoch), min-piece and max-piece (bytes), slash-at and "
       "ask-expiry "
       "(epoch), slow (ms), seal-time (epochs), download-tries. "
       "Text: refuse (a reason), operator (a name), answer and retrieval (normal, garbage or flood). "
       "The warm providers, warm1 to warm6, have the switches approved, endorsed, silent, serve, corrupt-retrieval, "
       "offline, hang, refuse, refuse-additions, lose-answer, paused, parking, lagging, no-pulls, fail-pulls, "
       "stall-pulls and unlisted, "
       "and take "
       "terminate=SET, terminate=all, block=SECONDS and skip-ids=COUNT.",
       "f01000 refuse='not today'",
       set_provider,
       {control}},
      api_command("devnet add-provider ADDRESS", "POST /devnet/providers",
                  "t1… --multiaddr /ip4/127.0.0.1/tcp/8000/http", as_line("{0} joined the devnet"),
                  {{"multiaddr", "ADDR", "the provider's listen address"},
                   {"worker", "ADDRESS", "the provider's worker address"},
                   {"peer", "ID", "the provider's peer id"},
                   control})
          .with_summary("Register an external provider with the devnet."),
      api_command("devnet import PROVIDER CID PATH", "POST /devnet/providers/{id}/import piece path",
                  "f01000 baga… /mnt/disk/bafy….car", as_line("{0} has the data of {1}"), {control})
          .with_summary("Give a provider the CAR of an offline deal: its piece CID and its absolute path."),
      api_command("devnet fund ADDRESS AMOUNT", "POST /devnet/fund", "t1… 10FIL", as_line("{0} received {1}"),
                  {control})
          .with_summary("Send test FIL to an address, or test USDFC to a 0x or f410 address."),
      api_command("devnet datacap ADDRESS SIZE", "POST /devnet/datacap address bytes", "t1… 1GiB",
                  as_line("{0} received {1} of DataCap"), {control})
          .with_summary("Grant DataCap to an address."),
  };
}

} // namespace weir::cli
