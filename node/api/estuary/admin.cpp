// /admin: the wallet, totals, users and invitations.
#include "actors/accounts/usage.hpp"
#include "actors/ipfs/tables.hpp"
#include "actors/users/invitations.hpp"
#include "messages/support/log.hpp"
#include "node/api/estuary/objects.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace admin_api {

/// Calls `next` with the node's default address.
status with_wallet(const request& r, const answer& done, const std::function<status(const std::string&)>& next) {
  if (r.node->cluster) { // only the leader runs the wallet
    WEIR_TRY(const auto wallets, r.newest()->list<wallet_address>());
    for (const auto& [wallet, written] : wallets)
      if (wallet.is_default && wallet.instance.value.empty())
        return next(filecoin::to_text(wallet.addr));
  }
  return r.ask(done.after<address>([next](const address& own) { return next(filecoin::to_text(own)); }), ask_time,
               r.node->actors.wallet, atom::get_v);
}

status fil_address(const request& r, const answer& done) {
  return with_wallet(r, done, [done](const std::string& own) {
    done(json::scalar(own));
    return status{};
  });
}

status balance(const request& r, const answer& done) {
  auto convert = [](const json::value& wallet) {
    auto fil = [&](const char* name) { return token_amount::parse(wallet[name].text).value_or(token_amount{}).fil(); };
    return json::object({{"account", wallet["addr"]},
                         {"balance", fil("balance")},
                         {"marketEscrow", fil("escrow")},
                         {"marketLocked", fil("locked")},
                         {"marketAvailable", fil("available")},
                         {"verifiedClientBalance", wallet["datacap"]}});
  };
  return with_wallet(r, done, [r, done, convert](const std::string& own) {
    return invoke(r, "wallets.get", json::object({{"addr", own}}), done, convert);
  });
}

status add_escrow(const request& r, const answer& done) {
  return with_wallet(r, done, [r, done](const std::string& own) {
    const auto amount = r.capture("amount");
    return invoke(r, "wallets.escrow",
                  json::object({{"addr", own}, {"amount", amount.ends_with("FIL") ? amount : amount + "FIL"}}), done,
                  [](const json::value& sent) {
                    return json::object({{"MsgCid", json::object({{"/", sent["message"]}})}});
                  });
  });
}

status disk_info(const request& r, const answer& done) {
  const auto figures = r.node->figures();
  auto no_lmdb = json::object();
  for (const char* name : {"pSize", "depth", "branchPages", "leafPages", "overflowPages", "entries"})
    set(no_lmdb, name, 0);
  done(json::object({{"bstoreSize", figures.block_bytes + figures.piece_bytes + figures.free_bytes},
                     {"bstoreFree", figures.free_bytes},
                     {"lmdbUsage", 0},
                     {"lmdbStat", std::move(no_lmdb)}}));
  return {};
}

result<json::value> totals(const json::value& summary, const records::reader& state) {
  std::uint64_t attempted = 0, successful = 0, failed = 0, providers = 0, users = 0, fetches = 0;
  std::uint64_t retrievals = 0, retrieval_failures = 0;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& d) {
    ++attempted;
    successful += d.value.id.value != 0 ? 1 : 0;
    failed += has_failed(d.value) ? 1 : 0;
  }));
  WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) {
    providers += p.value.reachable ? 1 : 0;
    retrievals += p.value.retrievals_ok;
    retrieval_failures += p.value.retrievals_failed;
  }));
  WEIR_CHECK(state.each<accounts::user>([&](const auto& u) { users += u.value.deleted ? 0 : 1; }));
  WEIR_CHECK(state.each<dag_fetch>([&](const auto& f) { fetches += f.value.is_finished() ? 0 : 1; }));
  return json::object({{"totalDealsAttempted", attempted},
                       {"totalDealsSuccessful", successful},
                       {"totalDealsFailed", failed},
                       {"numMiners", providers},
                       {"numUsers", users},
                       {"numFiles", summary["contents"]["count"]},
                       {"numRetrievals", retrievals},
                       {"numRetrievalFailures", retrieval_failures},
                       {"numStorageFailures", failed},
                       {"pinQueueSize", fetches}});
}

status stats(const request& r, const answer& done) {
  return invoke(r, "summary", {}, done.after<json::value>([r, done](const json::value& summary) {
    return render(r, done, [summary](const records::reader& state) { return totals(summary, state); });
  }));
}

status config(const request& r, const answer& done) {
  return invoke(r, "node", {}, done, [](const json::value& node) {
    return json::object({{"data", json::object({{"primary", node["config"]}, {"shuttles", json::array()}})}});
  });
}

status invite(const request& r, const answer& done) {
  return invoke(r, "invitations.create", json::object({{"code", r.capture("code")}}), done,
                [](const json::value& made) {
                  return json::object({{"code", made["code"]}});
                });
}

result<json::value> invitations(const request&, const records::reader& state) {
  WEIR_TRY(auto all, state.list<accounts::invitation>(max_items));
  std::ranges::stable_sort(all, {}, [](const auto& each) { return each.value.created; });
  auto list = json::array();
  for (const auto& [each, revision] : all)
    list.items.push_back(json::object({{"code", listed_code(each)},
                                       {"createdBy", each.created_by.value},
                                       {"claimedBy", each.claimed_by.value},
                                       {"createdAt", time_text(each.created)}}));
  return list;
}

result<json::value> users(const request& r, const records::reader& state) {
  WEIR_TRY(const auto all, state.list<accounts::user>(max_items));
  auto list = json::array();
  for (const auto& [each, revision] : all) {
    if (each.deleted)
      continue;
    WEIR_TRY(const auto used, accounts::usage_of(state, *r.node->commits.records, each.name));
    list.items.push_back(json::object({{"id", number("user", each.name.value)},
                                       {"username", each.name.value},
                                       {"spaceUsed", used.bytes},
                                       {"numFiles", used.contents}}));
  }
  return list;
}

/// Weir has one logger, so `system` is ignored.
status log_level(const request& r, const answer& done) {
  node_options checked;
  WEIR_CHECK(apply_setting(checked, "log-level", r.body["level"].string()));
  spdlog::set_level(spdlog::level::from_str(checked.log_level));
  done(json::object());
  return {};
}

status deal_making(const request& r, const answer& done) {
  return invoke(r, "deals.making", json::object({{"enabled", r.body["enabled"]}}), done, as_empty_object);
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
      {"GET /admin/invites", level::admin, show<invitations>},
      {"GET /admin/users", level::admin, show<users>},
      {"POST /admin/loglevel", level::admin, log_level},
      {"POST /admin/cm/dealmaking", level::admin, deal_making},
      {"GET /admin/retrieval/stats", level::admin, show<retrievals>},
      {"GET /admin/fixdeals", level::admin,
       [](auto&, auto&) { return not_implemented("Weir compares every deal with the chain by itself."); }},
  };
}

} // namespace weir::api::estuary
