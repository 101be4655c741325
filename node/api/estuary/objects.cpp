#include "node/api/estuary/objects.hpp"

#include "actors/model/ipfs/public_roots.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "actors/model/warm/costs.hpp"
#include "messages/types/times.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/collections/collections.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/cid_names.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace {

content content_of_fetch(const dag_fetch& fetch) {
  content pending{content_id{fetch.id}, fetch.owner, fetch.name, fetch.cid};
  pending.created = fetch.created;
  pending.problem = fetch.problem;
  return pending;
}

/// The members that Estuary's database library adds to a record.
json::value with_row_members(json::value object, const std::string& uuid, const deal& d) {
  set(object, "ID", number("deal", uuid));
  set(object, "CreatedAt", time_text(d.created));
  set(object, "UpdatedAt", time_text(d.life.empty() ? d.created : d.life.back().time));
  set(object, "DeletedAt", nullptr);
  return object;
}

const char* protocol_of(const deal& d) {
  return d.is_warm() ? "pdp" : "/fil/storage/mk/1.2.0";
}

} // namespace

cid proposal_cid_of(const deal& d) {
  return d.is_warm() ? cid::v1(codec::raw, hash_code::identity, as_bytes(d.uuid.value)) : d.proposal;
}

std::uint64_t bytes_sent(const deal& d) {
  if (!d.is_warm())
    return d.bytes_served;
  return chain_id_of(d) != 0 || reached_at(d, deal_state::proposed).value != 0 ? d.warm.size : 0;
}

bool is_transferred(const deal& d) {
  return chain_id_of(d) != 0 || bytes_sent(d) >= (d.is_warm() ? d.warm.size : d.transfer_size());
}

error of_another_user(std::string_view kind) {
  return fail(errc::forbidden, "The " + std::string{kind} + " belongs to another user.");
}

task<content_with_deals> content_by_number(const request& r, std::string text) {
  WEIR_CO_TRY(const auto id, id_of_number(*r.newest(), "content", text));
  WEIR_AWAIT_RESULT(auto found, call(r, content_ops::get_request{{id}}));
  if (found && found->state != content_state::removed)
    co_return content_with_deals{*std::move(found)};
  if (!found && found.error().code != errc::not_found)
    co_return found.error();
  const auto state = r.newest();
  WEIR_CO_TRY(const auto hidden, state->find<content>(content_id{id}));
  WEIR_CO_TRY(const auto fetch, state->find<dag_fetch>({r.who.owner, id}));
  if (!hidden && fetch)
    co_return content_with_deals{content_of_fetch(fetch->value)};
  co_return hidden && hidden->value.state != content_state::removed ? of_another_user("content")
                                                                    : no_such("content", {});
}

json::value refuse_content(const request& r, const error& why) {
  return refuse(r, why, {{errc::not_found, errors::content_not_found}});
}

task<json::value> serve_content(const request& r, content_action serve) {
  WEIR_AWAIT_RESULT(const auto found, content_by_number(r, r.capture("id")));
  if (!found)
    co_return refuse_content(r, found.error());
  WEIR_AWAIT_RESULT(auto document, serve(r, *found));
  co_return document;
}

task<std::vector<content_with_deals>> contents_by_cid(const context& c, std::string_view text) {
  content_list_request q;
  WEIR_TRY(q.cid, cid::parse(text));
  return list_items(c, q);
}

content_list_request newest_contents(bool with_deals) {
  content_list_request q;
  q.sort = "created";
  q.brief = !with_deals;
  return q;
}

result<std::vector<content_with_deals>> public_contents(const records::reader& state, const std::optional<cid>& root) {
  WEIR_TRY(const auto declared, root ? find_public_roots(state, *root) : state.list<public_root>(max_items));
  std::vector<content_with_deals> found;
  deal_lookup lookup{state};
  for (const auto& each : declared) {
    WEIR_TRY(auto kept, state.find<content>(each.value.content));
    if (kept && kept->value.state != content_state::removed) {
      WEIR_TRY(found.emplace_back(), lookup.join(std::move(kept->value)));
    }
  }
  return found;
}

std::vector<deal_of_content> deals_of(const std::vector<content_with_deals>& contents) {
  std::vector<deal_of_content> found;
  std::set<deal_uuid> seen;
  for (const auto& c : contents)
    for (const auto& d : c.deals)
      if (seen.insert(d.uuid).second)
        found.push_back({d, c});
  std::ranges::stable_sort(found, std::greater{}, [](const deal_of_content& each) { return each.deal.created; });
  return found;
}

json::value link_json(const cid& id) {
  return id.empty() ? json::value{} : json::object({{"/", id.text()}});
}

json::value content_json(const content& c) {
  const bool fetched = !c.life.empty(), failed = fetched ? c.lost : c.problem.any();
  const char* pinning = failed ? "failed" : !fetched ? "pinning" : c.local ? "pinned" : "offloaded";
  const bool is_unixfs = fetched && (c.cid.codec() == codec::raw || c.cid.codec() == codec::dag_pb);
  return json::object({{"id", number("content", c.id.value)},
                       {"createdAt", time_text(c.created)},
                       {"updatedAt", time_text(fetched ? c.life.back().time : c.created)},
                       {"cid", c.cid.text()},
                       {"name", c.name},
                       {"userId", number("user", c.owner.value)},
                       {"description", ""},
                       {"size", c.dag_size},
                       {"type", is_unixfs && c.files > 1      ? 2
                                : c.cid.codec() == codec::raw ? 1
                                                              : 0},
                       {"active", fetched},
                       {"offloaded", !c.local},
                       {"replication", c.copies},
                       {"aggregatedIn", 0},
                       {"aggregate", false},
                       {"pinning", !fetched && !failed},
                       {"pinMeta", ""},
                       {"replace", false},
                       {"origins", ""},
                       {"failed", failed},
                       {"location", "local"},
                       {"dagSplit", false},
                       {"splitFrom", 0},
                       {"pinningStatus", pinning},
                       {"dealStatus", std::string{to_string(c.state)}}});
}

json::value deal_json(const deal& d, const content& of) {
  const auto proposal = proposal_cid_of(d);
  auto object = json::object({{"content", number("content", of.id.value)},
                              {"user_id", number("user", of.owner.value)},
                              {"propCid", proposal.empty() ? "" : proposal.text()},
                              {"dealUuid", d.uuid.value},
                              {"miner", filecoin::to_text(d.provider)},
                              {"dealId", chain_id_of(d)},
                              {"failed", has_failed(d)},
                              {"verified", d.verified},
                              {"slashed", d.state == deal_state::slashed},
                              {"failedAt", time_text(failed_at(d))},
                              {"dtChan", d.uuid.value},
                              {"transferStarted", time_text(reached_at(d, deal_state::proposed))},
                              {"transferFinished", time_text(reached_at(d, deal_state::published))},
                              {"onChainAt", time_text(reached_at(d, deal_state::published))},
                              {"sealedAt", time_text(reached_at(d, deal_state::activated))},
                              {"deal_protocol_version", protocol_of(d)},
                              {"miner_version", ""}});
  if (const auto copy = copy_description::of(d); d.is_warm())
    set(object, "warm",
        json::object({{"dataSetId", d.warm.data_set},
                      {"pieceId", d.warm.piece_id},
                      {"size", copy.size},
                      {"monthlyAttoUsdfc", copy.price.decimal()}}));
  return with_row_members(object, d.uuid.value, d);
}

json::value transfer_json(const deal& d) {
  using transfer_status = std::pair<int, const char*>; // of go-data-transfer
  const auto sent = bytes_sent(d);
  const bool is_complete = is_transferred(d);
  const auto [code, name] = is_complete         ? transfer_status{6, "Completed"}
                            : !is_good(d.state) ? transfer_status{8, "Failed"}
                            : sent != 0         ? transfer_status{1, "Ongoing"}
                                                : transfer_status{0, "Requested"};
  const auto miner = filecoin::to_text(d.provider);
  return json::object(
      {{"selfPeer", ""},
       {"remotePeer", miner},
       {"status", code},
       {"statusMessage", name},
       {"sent", sent},
       {"received", 0},
       {"message", is_complete ? std::string{} : d.problem.message},
       {"baseCid", d.piece.text()},
       {"channelId", json::object({{"Initiator", ""}, {"Responder", miner}, {"ID", number("deal", d.uuid.value)}})},
       {"transferId", d.uuid.value},
       {"stages", nullptr}});
}

json::value deal_status_json(const deal& d, const content& of) {
  const auto start = d.is_warm() ? epoch_of(d, deal_state::activated) : d.sector_start;
  const auto on_chain = json::object({{"sectorStartEpoch", start.value},
                                      {"lastUpdatedEpoch", d.warm.proven_at.value},
                                      {"slashEpoch", epoch_of(d, deal_state::slashed).value}});
  return json::object({{"deal", deal_json(d, of)},
                       {"transfer", transfer_json(d)},
                       {"onChainState", chain_id_of(d) == 0 ? json::value{} : on_chain}});
}

json::value failure_json(const deal& d, const content& of) {
  const char* phase = d.state == deal_state::rejected ? "propose"
                      : d.state == deal_state::failed ? "check-status"
                                                      : "fault";
  const auto object = json::object({{"miner", filecoin::to_text(d.provider)},
                                    {"deal_uuid", d.uuid.value},
                                    {"phase", phase},
                                    {"message", d.alert.any() ? d.alert.message : d.problem.message},
                                    {"content", number("content", of.id.value)},
                                    {"minerVersion", ""},
                                    {"user_id", number("user", of.owner.value)},
                                    {"deal_protocol_version", protocol_of(d)}});
  return with_row_members(object, d.uuid.value, d);
}

result<json::value> failures_json(const request& r, const std::vector<deal_of_content>& deals) {
  auto wanted = r.page;
  const auto text = r.query("before");
  WEIR_TRY(const auto before, text.empty() ? INT64_MAX : parse_api_time(text, r.node->clock().value));
  auto list = json::array();
  for (const auto& [d, of] : deals)
    if (has_failed(d) && d.created.value <= before && !wanted.add(list.items, failure_json(d, of)))
      break;
  return list;
}

result<json::value> ask_json(const records::reader& state, const provider& p) {
  auto ask = json::object({{"miner", filecoin::to_text(p.id)},
                           {"price", p.price.decimal()},
                           {"verifiedPrice", p.verified_price.decimal()},
                           {"minPieceSize", p.min_piece},
                           {"maxPieceSize", p.max_piece},
                           {"miner_version", ""}});
  WEIR_TRY(const auto prices, warm::recorded_prices(state));
  if (p.is_warm() && prices)
    set(ask, "warm",
        json::object({{"monthlyAttoUsdfcPerTib", prices->per_tib_month.decimal()},
                      {"monthlyAttoUsdfcPerDataSet", prices->per_set_month.decimal()}}));
  return ask;
}

json::value content_and_deals_json(const content_with_deals& c) {
  auto held = json::array();
  for (const auto& d : c.deals)
    if (is_on_chain(d))
      held.items.push_back(deal_json(d, c));
  return json::object({{"content", content_json(c)}, {"deals", std::move(held)}});
}

result<std::optional<address>> default_address(const records::reader& state) {
  std::optional<address> found;
  WEIR_CHECK(state.each<wallet_address>([&](const stored<wallet_address>& w) {
    if (w.value.is_default && w.value.instance.value.empty())
      found = w.value.addr;
  }));
  return found;
}

result<collection> collection_by_uuid(const request& r, const records::reader& state, const std::string& uuid) {
  WEIR_TRY(auto found, collections::get_collection(state, collection_id{uuid.substr(0, 100)}));
  if (!find_collection(r.who, state, found.value.id.value))
    return of_another_user("collection");
  return std::move(found.value);
}

} // namespace weir::api::estuary
