// /deals, and the same routes as /deal, where the published description has them.
#include "messages/types/units.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/operations/accounts/requests.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/deals/estimate.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::api::estuary {

namespace deal_api {

result<std::vector<deal>> all_deals(const records::reader& state, const std::function<bool(const deal&)>& keep) {
  std::vector<deal> found;
  WEIR_CHECK(state.each<deal>([&](stored<deal> d) {
    if (keep(d.value))
      found.push_back(std::move(d.value));
  }));
  return found;
}

error no_content_in_deal() {
  return fail(errc::forbidden, "The deal holds no content of yours.");
}

/// The content through which the caller sees the deal. The operator also sees a deal whose contents are gone.
result<content> content_of_deal(const request& r, const records::reader& state, const deal& d) {
  WEIR_TRY(auto sets, records::sets_of_piece(state, d.piece));
  std::ranges::sort(sets, {},
                    [](const records::content_set& set) -> const std::string& { return set.sample.id.value; });
  for (const auto& set : sets)
    if (const auto& id = set.sample.id; d.content.value.empty() || d.content == id)
      if (auto found = find_content(r.who, state, id.value); found || found.error().code != errc::not_found)
        return found;
  return r.who.admin ? result<content>{content{}} : no_content_in_deal();
}

result<deal_of_content> find_deal(const request& r, const records::reader& state,
                                  const std::function<bool(const deal&)>& matches) {
  WEIR_TRY(const auto found, all_deals(state, matches));
  if (found.empty())
    return no_such("deal", {});
  auto newest = *std::ranges::max_element(found, {}, &deal::created);
  WEIR_TRY(auto of, content_of_deal(r, state, newest));
  WEIR_CHECK(hide_foreign_label(r.who, state, newest));
  return deal_of_content{std::move(newest), std::move(of)};
}

result<deal_of_content> by_proposal(const request& r, const records::reader& state) {
  WEIR_TRY(const auto proposal, cid::parse(r.capture("cid")));
  return find_deal(r, state, [&](const deal& d) { return d.proposal == proposal; });
}

/// POST /deals/make answers before its deal exists, so its number stands for a piece and a provider.
std::string requested_deal_id(const std::string& piece, const std::string& provider) {
  return piece + ":" + provider;
}

result<json::value> status_by_number(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, id_of_number(state, "deal", r.capture("id")));
  if (const auto known = state.get<deal>(deal_uuid{id})) {
    WEIR_TRY(const auto of, content_of_deal(r, state, known->value));
    return deal_status_json(known->value, of);
  }
  WEIR_TRY(const auto found, find_deal(r, state, [&](const deal& d) {
             return requested_deal_id(d.piece.text(), filecoin::to_text(d.provider)) == id;
           }));
  return deal_status_json(found.deal, found.content);
}

result<json::value> status_by_proposal(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, by_proposal(r, state));
  return deal_status_json(found.deal, found.content);
}

/// A DealProposal as Lotus writes it. Both deals of the chain and Weir's own records have these members.
template <class Deal>
json::value proposal_json(const Deal& d) {
  return json::object({{"PieceCID", link_json(d.piece)},
                       {"PieceSize", d.padded_size},
                       {"VerifiedDeal", d.verified},
                       {"Client", filecoin::to_text(d.client)},
                       {"Provider", filecoin::to_text(d.provider)},
                       {"Label", d.label},
                       {"StartEpoch", d.start.value},
                       {"EndEpoch", d.end.value},
                       {"StoragePricePerEpoch", d.price_per_epoch.decimal()},
                       {"ProviderCollateral", d.provider_collateral.decimal()},
                       {"ClientCollateral", d.client_collateral.decimal()}});
}

/// The signature is not stored.
result<json::value> proposal(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, by_proposal(r, state));
  return json::object({{"Proposal", proposal_json(found.deal)}, {"ClientSignature", nullptr}});
}

/// The StorageDealStatus of go-fil-markets, in the order of `deal_state`.
int market_state(deal_state state) {
  constexpr int unknown = 0, rejected = 2, accepted = 3, sealing = 5, finalizing = 6, active = 7, expired = 8,
                slashed = 9, failing = 11;
  constexpr std::array states{unknown, accepted, sealing, finalizing, active, rejected, failing, slashed, expired};
  return states.at(static_cast<std::size_t>(state));
}

result<json::value> provider_status(const request& r, const records::reader& state) {
  WEIR_TRY(const auto miner, filecoin::parse_address(r.capture("miner")));
  WEIR_TRY(const auto found, by_proposal(r, state));
  const auto& d = found.deal;
  if (d.provider != miner)
    return no_such("deal", {});
  return json::object({{"State", market_state(d.state)},
                       {"Message", d.problem.message},
                       {"Proposal", proposal_json(d)},
                       {"ProposalCid", link_json(d.proposal)},
                       {"AddFundsCid", nullptr},
                       {"PublishCid", link_json(d.publish_message)},
                       {"DealID", d.id.value},
                       {"FastRetrieval", d.keep_unsealed}});
}

/// The label that a user may see of a deal on chain. errc::forbidden unless the deal holds a content of the user.
result<std::string> label_for_user(const request& r, const cid& piece, deal_id id) {
  const auto state = r.newest();
  deal_lookup lookup{*state, r.who};
  WEIR_TRY(const auto* visible, lookup.of_piece(piece));
  const auto found = std::ranges::find(*visible, id, &deal::id);
  if (found == visible->end())
    return no_content_in_deal();
  deal shown = *found;
  WEIR_CHECK(hide_foreign_label(r.who, *state, shown));
  return shown.label;
}

task<json::value> chain_info(const request& r) {
  WEIR_CO_TRY(const auto id, parse_number(r.capture("id")));
  if (!r.node->chain)
    co_return fail(errc::no_network, "The node has no chain. Start it with --chain or --devnet.");
  WEIR_AWAIT(auto d, r.ask(ask_time, r.node->chain, chain::get_deal{deal_id{id}}));
  if (!r.who.admin) {
    WEIR_CO_TRY(d.label, label_for_user(r, d.piece, deal_id{id}));
  }
  const auto state = json::object({{"SectorStartEpoch", d.sector_start.value},
                                   {"LastUpdatedEpoch", d.last_updated.value},
                                   {"SlashEpoch", d.slashed.value}});
  co_return json::object({{"Proposal", proposal_json(d)}, {"State", state}});
}

task<json::value> make(const request& r) {
  WEIR_CO_TRY(const auto miner, filecoin::parse_address(r.capture("miner")));
  WEIR_AWAIT_RESULT(const auto found, content_by_number(r, r.body["content_id"].string()));
  if (!found)
    co_return refuse_content(r, found.error());
  WEIR_AWAIT_CHECK(call(r, accounts::add_provider_copy{found->id.value, miner}));
  const auto id = requested_deal_id(found->pieces.empty() ? "" : found->pieces[0].text(), filecoin::to_text(miner));
  co_return json::object({{"deal", number("deal", id)}});
}

/// The operation estimates for the node's duration of deals, and the cost is proportional to it.
task<json::value> estimate(const request& r) {
  const auto duration = r.body.has("durationBlks") ? r.body["durationBlks"].u64() : 0U;
  if (!duration || !r.body.has("size"))
    co_return fail(errc::invalid_argument, "`size` is required, and `durationBlks` must be a number of epochs.");
  estimate_ops::estimate_request q;
  WEIR_CO_TRY(q.size, parse_size(r.body["size"].string()));
  WEIR_CO_TRY(const auto copies, parse_number(r.body.has("replication") ? r.body["replication"].string() : "0"));
  if (copies != 0)
    q.copies = static_cast<std::uint32_t>(std::min<std::uint64_t>(copies, UINT32_MAX));
  WEIR_AWAIT(const auto found, call(r, q));
  auto cost = found.cost;
  if (*duration != 0)
    cost = (cost * token_amount{*duration})
               .divided_by(std::max<std::uint64_t>(1, static_cast<std::uint64_t>(found.duration)));
  auto asks = json::array();
  for (const auto& share : found.costs) {
    WEIR_CO_TRY(const auto known, r.newest()->get<provider>(share.id));
    asks.items.push_back(ask_json(known.value));
  }
  co_return json::object({{"totalFil", cost.fil()}, {"totalAttoFil", cost.decimal()}, {"Asks", std::move(asks)}});
}

result<json::value> failures(const request& r, const records::reader& state) {
  WEIR_TRY(auto failed, all_deals(state, has_failed));
  std::ranges::sort(failed, std::greater{}, &deal::created);
  std::vector<deal_of_content> own;
  for (const auto& d : failed)
    if (auto of = content_of_deal(r, state, d))
      own.push_back({d, *std::move(of)});
  return failures_json(r, own);
}

task<json::value> graphsync(const request&) {
  return not_implemented("Providers download pieces over HTTP; see `bytesServed` in GET /api/v1/deals.");
}

} // namespace deal_api

routes deal_routes() {
  using namespace deal_api;
  return {
      {"GET /deals/status/{id}", level::read, show<status_by_number>},
      {"GET /deals/status-by-proposal/{cid} /deal/status-by-proposal/{cid}", level::read, show<status_by_proposal>},
      {"GET /deals/status/{miner}/{cid} /deal/status/{miner}/{cid}", level::read, show<provider_status>},
      {"POST /deals/make/{miner}", level::admin, make},
      {"POST /deals/estimate /deal/estimate", level::read, estimate},
      {"GET /deals/proposal/{cid} /deal/proposal/{cid}", level::read, show<proposal>},
      {"GET /deals/info/{id} /deal/info/{id}", level::read, deal_api::chain_info},
      route{"GET /deals/failures", level::read, show<failures>}.paged(),
      {"GET /deals/transfer/status/{id} /deals/transfer/in-progress /deal/transfer/in-progress", level::read,
       graphsync},
      {"POST /deals/transfer/status /deal/transfer/status", level::read, graphsync},
      {"GET /admin/miners/transfers/{miner}", level::admin, graphsync},
      {"POST /admin/cm/transfer/restart/{id}", level::admin, graphsync},
  };
}

} // namespace weir::api::estuary
