// /deals, and the same routes as /deal, where the published description has them.
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/warm/payer.hpp"
#include "messages/types/units.hpp"
#include "messages/types/warm.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/operations/accounts/requests.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/deals/estimate.hpp"
#include "node/operations/deals/refresh.hpp"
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
  return find_deal(r, state, [&](const deal& d) { return proposal_cid_of(d) == proposal; });
}

/// POST /deals/make answers before its deal exists, so its number stands for a piece and a provider.
std::string requested_deal_id(const std::string& piece, const std::string& provider) {
  return piece + ":" + provider;
}

/// `id` is a UUID, or a `requested_deal_id`.
result<deal_of_content> by_id(const request& r, const records::reader& state, const std::string& id) {
  WEIR_TRY(const auto known, state.find<deal>(deal_uuid{id}));
  if (!known)
    return find_deal(r, state, [&](const deal& d) {
      return requested_deal_id(d.piece.text(), filecoin::to_text(d.provider)) == id;
    });
  WEIR_TRY(auto of, content_of_deal(r, state, known->value));
  return deal_of_content{known->value, std::move(of)};
}

result<json::value> status_by_number(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, id_of_number(state, "deal", r.capture("id")));
  WEIR_TRY(const auto found, by_id(r, state, id));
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

/// A warm copy starts when it reaches the chain, and has no end until it is removed or its data set is terminated.
json::value own_proposal_json(const deal& d) {
  auto made = proposal_json(d);
  if (const auto copy = copy_description::of(d); d.is_warm()) {
    set(made, "StartEpoch", copy.start.value);
    set(made, "EndEpoch", copy.end.value);
    set(made, "MonthlyAttoUsdfc", copy.price.decimal());
  }
  return made;
}

/// The signature is not stored.
result<json::value> proposal(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, by_proposal(r, state));
  return json::object({{"Proposal", own_proposal_json(found.deal)}, {"ClientSignature", nullptr}});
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
                       {"Proposal", own_proposal_json(d)},
                       {"ProposalCid", link_json(proposal_cid_of(d))},
                       {"AddFundsCid", nullptr},
                       {"PublishCid", link_json(d.publish_message)},
                       {"DealID", chain_id_of(d)},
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

json::value deal_info_json(const json::value& proposal, epoch start, epoch updated, epoch slashed) {
  const auto state = json::object(
      {{"SectorStartEpoch", start.value}, {"LastUpdatedEpoch", updated.value}, {"SlashEpoch", slashed.value}});
  return json::object({{"Proposal", proposal}, {"State", state}});
}

/// The records have what the node last read of the copy's data set.
result<json::value> warm_copy_info(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, parse_number(r.capture("id")));
  WEIR_TRY(const auto found, find_deal(r, state, [id](const deal& d) { return chain_id_of(d) == id; }));
  const auto& d = found.deal;
  return deal_info_json(own_proposal_json(d), epoch_of(d, deal_state::activated), d.warm.proven_at,
                        epoch_of(d, deal_state::slashed));
}

task<json::value> chain_info(const request& r) {
  WEIR_CO_TRY(const auto id, parse_number(r.capture("id")));
  if (id >= first_warm_deal_id) {
    WEIR_AWAIT_RESULT(auto info, show<warm_copy_info>(r));
    co_return info;
  }
  if (!r.node->chain)
    co_return fail(errc::no_network, "The node has no chain. Start it with --chain or --devnet.");
  WEIR_AWAIT(auto d, r.ask(ask_time, r.node->chain, chain::get_deal{deal_id{id}}));
  if (!r.who.admin) {
    WEIR_CO_TRY(d.label, label_for_user(r, d.piece, deal_id{id}));
  }
  co_return deal_info_json(proposal_json(d), d.sector_start, d.last_updated, d.slashed);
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
  const auto state = r.newest();
  WEIR_CO_TRY(const auto limits, accounts::limits_of(*state, r.who.owner));
  q.storage = limits.storage;
  WEIR_AWAIT(const auto found, call(r, q));
  if (found.problem.any()) // the sums would cover fewer copies than were asked for
    co_return fail(errc::precondition, found.problem.message);
  const auto usual = std::max<std::uint64_t>(1, static_cast<std::uint64_t>(found.duration));
  const token_amount epochs{*duration != 0 ? *duration : usual};
  const auto cost = (found.cost * epochs).divided_by(usual);
  auto asks = json::array();
  for (const auto& share : found.costs) {
    const auto newest = r.newest();
    WEIR_CO_TRY(const auto known, newest->get<provider>(share.id));
    WEIR_CO_TRY(asks.items.emplace_back(), ask_json(*newest, known.value));
  }
  auto total = json::object({{"totalFil", cost.fil()}, {"totalAttoFil", cost.decimal()}, {"Asks", std::move(asks)}});
  if (found.rent) {
    const auto in_usdfc = (*found.rent * epochs).divided_by(warm::epochs_per_month) + found.fees;
    set(total, "totalFil", warm::usdfc_text(in_usdfc)); // a text with its unit, which clients show as it is
    set(total, "totalAttoUsdfc", in_usdfc.decimal());
  }
  co_return total;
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

result<json::value> transfer_by_id(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, by_id(r, state, r.capture("id").substr(0, 100)));
  return transfer_json(found.deal);
}

result<json::value> transfer_by_channel(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, id_of_number(state, "deal", r.body["ID"].string()));
  WEIR_TRY(const auto found, by_id(r, state, id));
  return transfer_json(found.deal);
}

/// The caller's transfers that wait or run, at most `max_items`. `miner` may be empty.
result<std::vector<deal>> open_transfers(const request& r, const records::reader& state, const address& miner) {
  WEIR_TRY(const auto open, all_deals(state, [&miner](const deal& d) {
             return is_good(d.state) && !is_transferred(d) && (miner.empty() || d.provider == miner);
           }));
  std::vector<deal> own;
  for (const auto& d : open)
    if (own.size() < max_items && content_of_deal(r, state, d))
      own.push_back(d);
  return own;
}

result<json::value> transfers_in_progress(const request& r, const records::reader& state) {
  WEIR_TRY(const auto open, open_transfers(r, state, {}));
  auto by_transfer = json::object();
  for (const auto& d : open)
    by_transfer.members.emplace_back(d.uuid.value, transfer_json(d));
  return by_transfer;
}

result<json::value> transfers_of_miner(const request& r, const records::reader& state) {
  WEIR_TRY(const auto miner, filecoin::parse_address(r.capture("miner")));
  WEIR_TRY(const auto open, open_transfers(r, state, miner));
  auto sending = json::array();
  std::ranges::transform(open, std::back_inserter(sending.items), transfer_json);
  return json::object({{"sendingTransfers", std::move(sending)}, {"receivingTransfers", json::array()}});
}

/// A transfer's id is its deal's UUID, or the number in its channel's id.
task<json::value> restart_transfer(const request& r) {
  const auto given = r.capture("id").substr(0, 100);
  WEIR_TRY(const auto id, parse_number(given) ? id_of_number(*r.newest(), "deal", given) : given);
  WEIR_TRY(const auto found, by_id(r, *r.newest(), id));
  if (is_transferred(found.deal))
    return fail(errc::precondition, "The transfer is complete.");
  return call(r, deal_refresh_ops::refresh_request{found.deal.uuid}).map(answer_with{});
}

task<json::value> fix_deals(const request& r) {
  return call(r, deal_refresh_ops::refresh_request{}).map(answer_with{});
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
      {"GET /deals/transfer/status/{id}", level::read, show<transfer_by_id>},
      {"GET /deals/transfer/in-progress /deal/transfer/in-progress", level::read, show<transfers_in_progress>},
      {"POST /deals/transfer/status /deal/transfer/status", level::read, show<transfer_by_channel>},
      {"GET /admin/miners/transfers/{miner}", level::admin, show<transfers_of_miner>},
      {"POST /admin/cm/transfer/restart/{id}", level::admin, restart_transfer},
      {"GET /admin/fixdeals", level::admin, fix_deals},
  };
}

} // namespace weir::api::estuary
