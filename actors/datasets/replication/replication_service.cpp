#include "actors/datasets/replication/replication_service.hpp"

#include "actors/datasets/dataset_requests.hpp"
#include "actors/datasets/replication/auction_follower.hpp"
#include "actors/datasets/replication/metric_collector.hpp"
#include "actors/datasets/replication/plain_cars.hpp"
#include "actors/datasets/replication/replication_pass.hpp"
#include "actors/datasets/sources.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/datasets/ranking.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/crash_point.hpp"

#include <filesystem>

namespace weir::datasets {

namespace {

/// Blocks.
result<replication> check_car_files(const dataset_backends& backends, replication wanted) {
  WEIR_TRY(wanted.path, allowed_source(backends, wanted.path, true));
  if (std::error_code code;
      std::filesystem::is_directory(wanted.path, code) && !(wanted.data_cid.empty() && wanted.piece_cid.empty()))
    return fail(errc::invalid_argument, "`dataCid` and `pieceCid` need the path of one CAR file, not of a folder.");
  if (wanted.piece_size != 0 && !valid_piece_size(wanted.piece_size))
    return fail(errc::invalid_argument, "`pieceSize` must be a power of two from 128 bytes to 64 GiB.",
                std::to_string(wanted.piece_size));
  if (!wanted.piece_cid.empty()) {
    WEIR_TRY(wanted.piece_cid, to_piece_cid_v1(wanted.piece_cid));
  }
  return wanted;
}

/// Criteria that allow only providers of the other kind would never give a deal.
status check_kind_of_providers(const replication& r) {
  WEIR_TRY(const auto wanted, parse_criteria(r.criteria));
  const auto named = kind_of_named_providers(wanted);
  if (!named || *named == kind_of(r.storage))
    return {};
  return fail(errc::invalid_argument,
              *named == deal_kind::market
                  ? "The criteria allow only providers of market deals, and the copies go to warm storage. Name those "
                    "of `weir provider lookup`, or start the replication with --storage market."
                  : "The criteria allow only warm providers, and the copies are market deals. Name those of `weir "
                    "provider lookup`, or start the replication with --storage warm.",
              r.criteria);
}

task<replication_view> show_replication(const request_context& c, const replication& r) {
  return c.run_blocking(pool_lane::read, [state = c.newest(), r, chain = evidence_of(c.env().world)] {
    return replication_view::of(*state, r, chain);
  });
}

} // namespace

replication_service::replication_service(deal_policy policy, std::shared_ptr<const dataset_backends> backends,
                                         bool makes_deals)
    : policy_{std::move(policy)}, backends_{std::move(backends)}, makes_deals_{makes_deals} {
  serve(&replication_service::create);
  serve(&replication_service::change);
  serve(&replication_service::remove);
  serve(&replication_service::refresh_metrics);
  serve(&replication_service::propose);
  serve(&replication_service::track);
  serve(&untrack_client);
}

status replication_service::require_deals() const {
  return makes_deals_ ? status{}
                      : fail(errc::no_network, "This node makes no deals. Start it with --chain or --devnet.");
}

task<nothing> replication_service::await_pass_of(const service_id& other, const std::string& key) const {
  return env().directory->ask(self(), other, {}, reconcile_key{key});
}

result<address> paying_address(const request_context& c, const owner_id& owner, const address& given) {
  const auto state = c.newest();
  if (given.empty()) {
    WEIR_TRY(const auto tenant, state->find<ffs::instance>(ffs::instance_of(owner)));
    return tenant ? tenant->value.wallet : address{};
  }
  WEIR_TRY(const auto held, state->find<wallet_address>(given));
  if (!c.who.admin && (!held || c.who.instance.value.empty() || held->value.instance != c.who.instance))
    return fail(errc::forbidden, "The address is not one of yours.");
  if (!held)
    return fail(errc::not_found, "The node has no key for this address. `weir wallet ls` lists its addresses.");
  return given;
}

status replication_service::check_settings(const request_context& c, const replication_settings& settings) const {
  if (!c.who.admin && c.who.instance.value.empty() && settings.verified.value_or(false))
    return fail(errc::forbidden, "Only the operator may spend the node's DataCap. Leave out `verified`.");
  if (!c.who.admin && settings.allow_padding.value_or(false))
    return fail(errc::forbidden, "Only the operator may approve padding. Leave out `allowPadding`.");
  WEIR_TRY(const auto wanted, parse_criteria(settings.criteria.value_or("")));
  return check_metric_names(*c.newest(), wanted, backends_->feed_publishers);
}

status replication_service::choose_hosting(const request_context& c, replication& wanted) const {
  if (wanted.storage == storage_choice::warm) {
    if (wanted.auction || wanted.offline || wanted.verified || is_hosted_elsewhere(wanted))
      return fail(errc::invalid_argument, "The node uploads warm copies itself. Leave out `auction`, `offline`, "
                                          "`verified`, `urlPrefix` and `urlTemplate`, or set `storage` to `market`.");
    return {};
  }
  if (wanted.auction && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may use the auctioneer.");
  if (wanted.auction && !backends_->submit_auction)
    return fail(errc::precondition,
                "The node has no auctioneer. Set `auctioneer` in [replication_service] of its configuration.");
  if (wanted.offline && is_hosted_elsewhere(wanted))
    return fail(errc::invalid_argument, "An offline deal has no download. Leave out `urlPrefix` and `urlTemplate`.");
  if (!wanted.url.empty()) {
    const auto example = fill_url_template(wanted.url, "root", "piece");
    if (!wanted.url_prefix.empty() || example == wanted.url || example.find_first_of("{}") != std::string::npos)
      return fail(errc::invalid_argument,
                  "`urlTemplate` must have {PIECE_CID} or {DATA_CID} and no other braces, and excludes `urlPrefix`.");
    return backends_->check_url(example);
  }
  if (wanted.url_prefix.empty() && !wanted.offline)
    wanted.url_prefix = backends_->url_prefix;
  if (wanted.url_prefix.empty())
    return {};
  wanted.url_prefix.erase(wanted.url_prefix.find_last_not_of('/') + 1);
  return backends_->check_url(wanted.url_prefix);
}

task<replication_view> replication_service::create(const request_context& c, const new_replication_request& q) {
  WEIR_CO_CHECK(require_enabled(backends_->replication, "replication_service"));
  auto wanted = q.wanted;
  wanted.id = env().world.uuid();
  wanted.created = now();
  wanted.owner = c.who.owner;
  if (wanted.dataset.empty() == wanted.path.empty())
    co_return fail(errc::invalid_argument, "Give either `datasetId` or the `path` of CAR files.");
  if (wanted.path.empty()) {
    if (!wanted.data_cid.empty() || !wanted.piece_cid.empty() || wanted.piece_size != 0)
      co_return fail(errc::invalid_argument, "`dataCid`, `pieceCid` and `pieceSize` need the `path` of a CAR file.");
    WEIR_CO_TRY(const auto set, visible_dataset(c.who, *newest(), wanted.dataset));
    wanted.dataset = set.id;
    wanted.owner = set.owner;
    WEIR_CO_TRY(const auto options, options_of(*newest(), set.id));
    wanted.storage = first_choice(wanted.storage, options.storage);
  } else if (!c.who.admin) {
    co_return fail(errc::forbidden, "Only the operator may replicate CAR files of the node's machine.");
  } else {
    const auto check = [backends = backends_, wanted] { return check_car_files(*backends, wanted); };
    WEIR_AWAIT(wanted, c.run_blocking(pool_lane::file, check));
  }
  WEIR_CO_TRY(const auto limits, accounts::limits_of(*newest(), wanted.owner));
  wanted.storage = first_choice(wanted.storage, limits.storage);
  WEIR_CO_TRY(const auto storage, resolve_storage(*newest(), env().archive.get(), wanted.owner, wanted.storage));
  const bool is_warm = storage == storage_choice::warm;
  wanted.storage = is_warm ? storage_choice::warm : wanted.storage;
  wanted.min_replicas = limits.cap(is_warm ? default_warm_copies : default_copies);
  q.settings.apply_to(wanted);
  WEIR_CO_CHECK(check_replication(wanted));
  WEIR_CO_CHECK(check_kind_of_providers(wanted));
  WEIR_CO_CHECK(accounts::check_placement(limits, wanted.min_replicas, wanted.storage));
  WEIR_CO_CHECK(check_encryption_choice(*newest(), env().archive.get(), wanted, q.encryption));
  WEIR_CO_CHECK(check_settings(c, q.settings));
  WEIR_CO_CHECK(require_deals());
  WEIR_CO_CHECK(choose_hosting(c, wanted));
  if (!wanted.auction) {
    WEIR_CO_TRY(wanted.client, paying_address(c, wanted.owner, wanted.client));
  }
  const auto build = [&wanted, &q](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto committed, state.find<replication>(wanted.id));
    if (committed)
      return t;
    WEIR_CHECK(create_replication(state, wanted, t));
    WEIR_CHECK(q.settings.apply_limits(state, wanted, t));
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  WEIR_AWAIT(auto view, show_replication(c, wanted));
  co_return view;
}

task<replication> replication_service::commit_change(const request_context& c,
                                                     const change_replication_request& q) const {
  WEIR_TRY(const auto found, visible_replication(c.who, *c.newest(), q.id));
  if (found.single_deal)
    return no_such("replication", q.id);
  WEIR_CHECK(check_settings(c, q.settings));
  auto settings = q.settings;
  if (settings.client) {
    WEIR_TRY(settings.client, paying_address(c, found.owner, *settings.client));
  }
  return c.commit<replication>([id = found.id, settings, state = q.state](
                                   const records::reader& newest, replication& after) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.find<replication>(id));
    if (!before || before->value.state == replication_state::removed)
      return state == "removed" ? result<transaction_builder>{t} : no_such("replication", id);
    after = before->value;
    settings.apply_to(after);
    WEIR_CHECK(check_replication(after));
    WEIR_CHECK(settings.criteria ? check_kind_of_providers(after) : status{});
    if (after.min_replicas > before->value.min_replicas)
      WEIR_CHECK(accounts::check_placement(newest, after.owner, after.min_replicas));
    WEIR_CHECK(settings.apply_limits(newest, after, t));
    if (state == "active" && after.auction)
      WEIR_CHECK(resume_auctions(newest, id, t));
    if (!state.empty())
      after.state = state == "active"   ? replication_state::active
                    : state == "paused" ? replication_state::paused
                                        : replication_state::removed;
    else if (after.state == replication_state::completed && after.min_replicas > before->value.min_replicas)
      after.state = replication_state::active;
    if (after.state != replication_state::failed)
      after.problem = {};
    const bool removed = after.state == replication_state::removed;
    update_replication(*before, after, removed ? event_kind::replication_removed : event_kind::replication_changed, t);
    return t;
  });
}

task<replication_view> replication_service::change(const request_context& c, const change_replication_request& q) {
  WEIR_AWAIT(const auto changed, commit_change(c, q));
  WEIR_AWAIT(auto view, show_replication(c, changed));
  co_return view;
}

task<nothing> replication_service::remove(const request_context& c, const remove_replication_request& q) {
  return commit_change(c, {q, {}, "removed"}).map([](const replication&) { return nothing{}; });
}

/// It makes the passes itself, because a node that was started without a chain runs no replicator.
task<nothing> replication_service::remove_owned(const owner_id& owner) {
  const auto find_owned = [owner, state = newest()]() -> result<std::vector<std::string>> {
    std::vector<std::string> ids;
    WEIR_CHECK(state->each<replication>([&](const stored<replication>& r) {
      if (r.value.owner == owner)
        ids.push_back(r.value.id);
    }));
    return ids;
  };
  WEIR_AWAIT(const auto ids, run_blocking(pool_lane::read, find_owned));
  for (const auto& id : ids) {
    replication_memory memory;
    const auto next_step = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto r, state.find<replication>(id));
      if (!r || r->value.state == replication_state::removed)
        return run_replication_pass({state, policy_, *backends_, current_epoch(), now()}, id, memory);
      transaction_builder t;
      auto removed = r->value;
      removed.state = replication_state::removed;
      update_replication(*r, removed, event_kind::replication_removed, t);
      return t;
    };
    while (newest()->get<replication>(id)) {
      WEIR_AWAIT_CHECK(commit(next_step));
      crash_point("replication.passed");
    }
  }
  co_return nothing{};
}

task<nothing> replication_service::refresh_metrics(const request_context& /* c */,
                                                   const refresh_metrics_request& /* q */) {
  WEIR_CO_CHECK(require_enabled(backends_->ranking, "ranking_service"));
  auto names = backends_->feed_publishers;
  names.insert({"filrep", own_feed});
  for (const auto& name : names) {
    WEIR_AWAIT_RESULT(const auto read, await_pass_of(service_ids::metric_collector, name));
    if (!read && read.error().code == errc::unsupported)
      co_return read;
  }
  co_return nothing{};
}

} // namespace weir::datasets
