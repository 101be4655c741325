// piece, deal and provider: ls and show; piece approve; deal resolve.
#include "node/cli/filecoin/warm.hpp"
#include "node/cli/support/api_command.hpp"
#include "node/cli/support/copy_texts.hpp"

#include <set>

namespace weir::cli {

namespace {

std::string piece_deals(const json::value& p) {
  std::set<std::string_view> active; // one may hold a deal near its end and its successor
  for (const auto& d : p["deals"].items)
    if (d["state"].text == "active")
      active.insert(d["provider"].text);
  return std::to_string(active.size()) + fill(p["copies"].u64() == 0U ? " active" : " of {copies} active", p)
         + (p["awaitsApproval"].boolean() ? ", needs approval" : "");
}

result<int> deal_ls(context& c, const api_request& request) {
  std::vector<column> columns{{"DEAL", "{uuid}"}, {"ID", "{id}"}, {"PROVIDER", "{provider}"}, {"STATE", "{state}"}};
  columns.append_range(term_columns(c.json() ? 0 : chain_began(c)));
  columns.emplace_back("PIECE", "{piece:short}");
  return as_table(std::move(columns))(c, request);
}

result<int> deal_resolve(context& c, const api_request& request) {
  if (c.given().has("id") == c.given().has("replace"))
    return fail(errc::usage, "Give either --id DEAL_ID or --replace.");
  return as_line("{state}")(c, request);
}

std::string provider_price(const json::value& p) {
  if (p["kind"].text != "warm")
    return fill("{price} attoFIL", p);
  return p.has("rent") ? usdfc_of(p["rent"]) + "/TiB/month" : "";
}

result<int> provider_ls(context& c, const api_request& request) {
  auto problem = [](const json::value& p) -> std::string {
    if (p["problem"]["code"].text != "none")
      return p["problem"]["code"].text;
    return p["failing"].boolean() ? "fails its checks" : "";
  };
  WEIR_CHECK(as_table({{"PROVIDER", "{id}"},
                       {"REACHABLE", "{reachable:yesno}"},
                       {"PRICE", provider_price},
                       {"PIECES", "{minPiece:size} – {maxPiece:size}"},
                       {"MADE", "{dealsMade}"},
                       {"FAILED", "{dealsFailed}"},
                       {"NAME", "{name}"},
                       {"HOST", "{host}"},
                       {"PROBLEM", problem}})(c, request));
  if (c.json())
    return 0;
  WEIR_TRY(auto first, c.node().get("/providers?limit=1"));
  if (first["asks"]["providers"].u64() == 0U)
    return 0;
  c.note(fill(
      "Median ask of {providers} providers: {median} attoFIL per GiB and epoch, {verifiedMedian} for verified deals.",
      first["asks"]));
  return 0;
}

} // namespace

std::vector<command> place_commands() {
  return {
      api_command("piece ls", "pieces.list bucket", "",
                  as_table({{"PIECE", "{cid}"},
                            {"STATE", "{state}"},
                            {"SIZE", "{paddedSize:size}"},
                            {"CONTENTS", "{contents}"},
                            {"DEALS", piece_deals}})),
      api_command("piece show PIECE", "pieces.get", "baga…"),
      api_command("piece approve PIECE", "pieces.approve", "baga…", as_line("{cid}  is approved")),
      api_command("deal ls", "deals.list", "--state active", deal_ls),
      api_command("deal show DEAL", "deals.get", "0c1c"),
      api_command(
          "deal resolve DEAL", "deals.resolve", "0c1c --id 91234567", deal_resolve,
          {{"id", "DEAL_ID", "the deal is on chain with this id, which the node verifies", false, {}, "dealId"},
           {"replace", "", "the deal is not on chain: fail it and make another; if it is there, you pay for both"}}),
      api_command("provider ls", "providers.list", "", provider_ls),
      api_command("provider show ADDRESS", "providers.get", "f01000"),
      api_command("provider unban ADDRESS", "providers.unban", "f01000", as_line("{id} is not banned")),
  };
}

} // namespace weir::cli
