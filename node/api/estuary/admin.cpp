// /admin: the wallet, totals, users and invitations.
#include "actors/model/ipfs/tables.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/model/warm/tables.hpp"
#include "messages/support/log.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/operations/accounts/requests.hpp"
#include "node/operations/conditions/conditions.hpp"
#include "node/operations/wallets/payments.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace admin_api {

/// The wallet creates the default address when it is first asked for. In a cluster, only the leader runs the wallet.
task<schema::typed_address> own_address(const request& r) {
  WEIR_TRY(const auto known, default_address(*r.newest()));
  auto found = known ? task<address>{*known} : r.ask(get_default_address{});
  return std::move(found).map([](const address& own) { return schema::typed_address{filecoin::to_text(own), own}; });
}

task<json::value> fil_address(const request& r) {
  return own_address(r).map([](const schema::typed_address& own) { return json::scalar(own.text); });
}

task<json::value> balance(const request& r) {
  WEIR_AWAIT(const auto own, own_address(r));
  WEIR_AWAIT(const auto wallet, call(r, wallet_ops::get_request{{own}}));
  auto fil = [](const std::optional<token_amount>& amount) { return amount.value_or(token_amount{}).fil(); };
  const auto datacap = wallet.datacap ? json::scalar(wallet.datacap->decimal()) : json::value{};
  auto found = json::object({{"account", own.text},
                             {"balance", fil(wallet.balance)},
                             {"marketEscrow", fil(wallet.escrow)},
                             {"marketLocked", fil(wallet.locked)},
                             {"marketAvailable", fil(wallet.available)},
                             {"verifiedClientBalance", datacap}});
  WEIR_CO_TRY(const auto account, r.newest()->find<warm::account_record>(warm::account_record::key));
  if (account)
    set(found, "warm",
        json::object({{"account", filecoin::to_text(account->value.payer)},
                      {"depositAttoUsdfc", account->value.funds.decimal()},
                      {"availableAttoUsdfc", account->value.available.decimal()},
                      {"monthlyAttoUsdfc", account->value.rent.decimal()}}));
  co_return found;
}

task<json::value> add_escrow(const request& r) {
  const auto text = r.capture("amount");
  wallet_ops::escrow_request q;
  WEIR_CO_TRY(q.amount, token_amount::parse_fil(text.ends_with("FIL") ? text : text + "FIL"));
  WEIR_AWAIT(q.addr, own_address(r));
  WEIR_AWAIT(const auto sent, call(r, q));
  co_return json::object({{"MsgCid", link_json(sent.message)}});
}

task<json::value> disk_info(const request& r) {
  const auto figures = r.node->figures();
  auto no_lmdb = json::object();
  for (const char* name : {"pSize", "depth", "branchPages", "leafPages", "overflowPages", "entries"})
    set(no_lmdb, name, 0);
  return json::object({{"bstoreSize", figures.block_bytes + figures.piece_bytes + figures.free_bytes},
                       {"bstoreFree", figures.free_bytes},
                       {"lmdbUsage", 0},
                       {"lmdbStat", std::move(no_lmdb)}});
}

result<json::value> totals_json(std::uint64_t contents, const records::reader& state) {
  WEIR_TRY(const auto parties, party_totals::count(state));
  WEIR_TRY(const auto deals, deal_totals::count(state));
  std::uint64_t published = 0, failed = 0, fetches = 0;
  for (const auto& [id, total] : deals.by_provider) {
    published += total.confirmed + total.faults;
    failed += total.failed + total.faults;
  }
  WEIR_CHECK(state.each<dag_fetch>([&](const auto& f) { fetches += f.value.is_finished() ? 0 : 1; }));
  return json::object({{"totalDealsAttempted", deals.examined},
                       {"totalDealsSuccessful", published},
                       {"totalDealsFailed", failed},
                       {"numMiners", parties.reachable_providers},
                       {"numUsers", parties.users},
                       {"numFiles", contents},
                       {"numRetrievals", parties.retrievals},
                       {"numRetrievalFailures", parties.retrieval_failures},
                       {"numStorageFailures", failed},
                       {"pinQueueSize", fetches}});
}

task<json::value> stats(const request& r) {
  WEIR_AWAIT(const auto summary, r.ask(weir::health::read_totals{}));
  const auto read = [count = summary.contents.count](const records::reader& state) {
    return totals_json(count, state);
  };
  WEIR_AWAIT_RESULT(auto rendered, render(r, read));
  co_return rendered;
}

task<json::value> config(const request& r) {
  WEIR_TRY(const auto options, options_in_force(*r.node->newest(), r.node->options));
  const auto primary = json::object_of(settings_in_force(options));
  return json::object({{"data", json::object({{"primary", primary}, {"shuttles", json::array()}})}});
}

task<json::value> invite(const request& r) {
  return call(r, accounts::create_invitation{r.capture("code")}).map([](const accounts::invitation& made) {
    return json::object({{"code", made.code}});
  });
}

task<json::value> invitations(const request& r) {
  auto oldest_first = [](std::vector<accounts::invitation_view> all) {
    std::ranges::stable_sort(all, {}, &accounts::invitation::created);
    return all;
  };
  return render_each(r, list_items(r, list_invitations{}).map(oldest_first), [](const accounts::invitation& each) {
    return json::object({{"code", each.code},
                         {"createdBy", each.created_by.value},
                         {"claimedBy", each.claimed_by.value},
                         {"createdAt", time_text(each.created)}});
  });
}

task<json::value> users(const request& r) {
  return render_each(r, list_items(r, list_users{}), [](const user_with_usage& each) {
    return json::object({{"id", number("user", each.record.name.value)},
                         {"username", each.record.name.value},
                         {"spaceUsed", each.used.bytes},
                         {"numFiles", each.used.contents}});
  });
}

/// Weir has one logger, so `system` is ignored.
task<json::value> log_level(const request& r) {
  node_options checked;
  WEIR_CHECK(apply_setting(checked, "log-level", r.body["level"].string()));
  spdlog::set_level(spdlog::level::from_str(checked.log_level));
  return json::object();
}

task<json::value> deal_making(const request& r) {
  if (r.body["enabled"].type != json::value::kind::boolean)
    return fail(errc::invalid_argument, "`enabled` must be true or false.");
  return call(r, accounts::set_deal_making{r.body["enabled"].boolean()}).map(answer_with{json::object()});
}

/// Weir counts retrievals for each provider, and reports the single ones as events.
result<json::value> retrievals(const request&, const records::reader& state) {
  auto succeeded = json::array(), failed = json::array();
  WEIR_CHECK(state.each<provider>([&](const stored<provider>& record) {
    const auto& p = record.value;
    const auto miner = filecoin::to_text(p.id);
    if (p.retrievals_ok > 0)
      succeeded.items.push_back(json::object({{"miner", miner}, {"peer", p.peer_id}, {"count", p.retrievals_ok}}));
    if (p.retrievals_failed > 0)
      failed.items.push_back(json::object({{"miner", miner}, {"phase", "retrieval"}, {"count", p.retrievals_failed}}));
  }));
  return json::object({{"records", std::move(succeeded)}, {"failures", std::move(failed)}});
}

} // namespace admin_api

routes admin_routes() {
  using namespace admin_api;
  return {
      {"GET /admin/fil-address", level::admin, fil_address},
      {"GET /admin/balance", level::admin, balance},
      {"POST /admin/add-escrow/{amount}", level::admin, add_escrow},
      {"GET /admin/disk-info", level::admin, disk_info},
      {"GET /admin/stats", level::admin, stats},
      {"GET /admin/system/config", level::admin, config},
      {"POST /admin/invite/{code} /admin/invites/{code}", level::admin, invite},
      {"GET /admin/invites", level::admin, invitations},
      {"GET /admin/users", level::admin, users},
      {"POST /admin/loglevel", level::admin, log_level},
      {"POST /admin/cm/dealmaking", level::admin, deal_making},
      {"GET /admin/retrieval/stats", level::admin, show<retrievals>},
  };
}

} // namespace weir::api::estuary
