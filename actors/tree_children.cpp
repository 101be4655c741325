// What each actor of the tree is given, but for those of FFS (tree_ffs.cpp).
#include "actors/buckets/checker.hpp"
#include "actors/buckets/creator.hpp"
#include "actors/buckets/gc.hpp"
#include "actors/buckets/processor.hpp"
#include "actors/checks/alert_log.hpp"
#include "actors/checks/transfer_monitor.hpp"
#include "actors/content/content.hpp"
#include "actors/content/dropper.hpp"
#include "actors/content/keeper.hpp"
#include "actors/content/mender.hpp"
#include "actors/deals/maker/deal_maker.hpp"
#include "actors/deals/rollup.hpp"
#include "actors/deals/tracker/chain_watcher.hpp"
#include "actors/deals/tracker/deal_tracker.hpp"
#include "actors/pieces/builder.hpp"
#include "actors/pieces/host.hpp"
#include "actors/pieces/prover.hpp"
#include "actors/providers/selector.hpp"
#include "actors/retrieval/retriever.hpp"
#include "actors/support/ticker.hpp"
#include "actors/tree_grower.hpp"

namespace weir {

domain tree_grower::domain_of() const {
  domain d;
  d.commits = {parts_.store, parts_.records, of<timer_actor>(timer_child)};
  d.hub = parts_.hub;
  d.ticker = of<ticker_actor>(ticker_child);
  d.world = parts_.world;
  d.clock = clock_;
  d.stopping = stopping_;
  d.detach = parts_.detach;
  return d;
}

void tree_grower::add_below(const add_child& add) {
  add(timer_child, "timer", true, [](tree_grower& g) { return as_child(spawn_timer(g.system_)); });
  add(ticker_child, "ticker", true, [](tree_grower& g) { return as_child(spawn_ticker(g.system_, g.clock_)); });
  add(alert_log_child, "alert_log", true,
      [](tree_grower& g) { return as_child(spawn_alert_log(g.system_, g.domain_of())); });
  add(wallet_child, "wallet", true, [](tree_grower& g) {
    return as_child(spawn_wallet(g.system_, g.domain_of(), g.parts_.keys, g.parts_.chain, g.options_.wallet));
  });
  add(builder_child, "piece_builder", options_.core, [](tree_grower& g) {
    return as_child(spawn_piece_builder(g.system_, g.domain_of(), g.shelf_, g.options_.pieces, g.options_.limits));
  });
  add(host_child, "piece_host", options_.core,
      [](tree_grower& g) { return as_child(spawn_piece_host(g.system_, g.domain_of(), g.parts_.pieces, g.meter_)); });
  add(prover_child, "piece_prover", options_.core,
      [](tree_grower& g) { return as_child(spawn_piece_prover(g.system_, g.domain_of(), g.parts_.pieces)); });
  add(restorer_child, "restorer", bool{parts_.fetcher},
      [](tree_grower& g) { return as_child(spawn_restorer(g.system_, g.domain_of(), g.shelf_, g.parts_.fetcher)); });
  add(dropper_child, "dropper", true, [](tree_grower& g) {
    return as_child(spawn_dropper(g.system_, g.domain_of(), g.shelf_, g.restorer(), g.options_.deals));
  });
  add(mender_child, "mender", true,
      [](tree_grower& g) { return as_child(spawn_mender(g.system_, g.domain_of(), g.shelf_, g.parts_.fetcher)); });
  add(rollup_child, "rollup", options_.core,
      [](tree_grower& g) { return as_child(spawn_rollup(g.system_, g.domain_of())); });
}

void tree_grower::add_deals(const add_child& add) {
  add(selector_child, "miner_selector", makes_deals(), [](tree_grower& g) {
    selector_options options;
    options.limits = g.options_.limits;
    return as_child(spawn_miner_selector(g.system_, g.domain_of(), g.parts_.chain, g.parts_.carrier, options));
  });
  add(transfer_monitor_child, "transfer_monitor", makes_deals(), [](tree_grower& g) {
    return as_child(spawn_transfer_monitor(g.system_, g.domain_of(), g.meter_, g.options_.transfers, g.options_.deals));
  });
  add(copy_checker_child, "copy_checker", checks_copies(), [](tree_grower& g) {
    auto options = g.options_.checks;
    options.scheduled = options.scheduled && g.makes_deals();
    return as_child(spawn_copy_checker(g.system_, g.domain_of(), g.parts_.chain, g.parts_.fetcher, options));
  });
  add(maker_child, "deal_maker", makes_deals(), [](tree_grower& g) {
    deal_maker_parts parts{g.parts_.chain,
                           g.parts_.carrier,
                           g.of<wallet_actor>(wallet_child),
                           g.of<miner_selector_actor>(selector_child),
                           g.of<restorer_actor>(restorer_child),
                           g.parts_.piece_url,
                           g.shelf_};
    parts.pieces = g.options_.pieces;
    parts.limits = g.options_.limits;
    parts.meter = g.meter_;
    return as_child(spawn_deal_maker(g.system_, g.domain_of(), std::move(parts), g.options_.deals));
  });
  add(tracker_child, "deal_tracker", makes_deals(), [](tree_grower& g) {
    tracker_parts parts{g.parts_.chain, g.parts_.carrier, g.of<wallet_actor>(wallet_child)};
    return as_child(spawn_deal_tracker(g.system_, g.domain_of(), std::move(parts), g.options_.deals));
  });
  add(watcher_child, "chain_watcher", bool{parts_.chain}, [](tree_grower& g) {
    return as_child(
        spawn_chain_watcher(g.system_, g.domain_of(), g.parts_.chain, g.of<deal_tracker_actor>(tracker_child)));
  });
  add(checker_child, "bucket_checker", makes_deals(), [](tree_grower& g) {
    return as_child(spawn_bucket_checker(g.system_, g.domain_of(), g.of<deal_maker_actor>(maker_child)));
  });
}

void tree_grower::add_above(const add_child& add) {
  add(processor_child, "bucket_processor", options_.core, [](tree_grower& g) {
    bool awaits_asks = g.options_.pieces.follow_asks && g.makes_deals();
    return as_child(
        spawn_bucket_processor(g.system_, g.domain_of(), g.of<piece_builder_actor>(builder_child),
                               awaits_asks ? g.of<miner_selector_actor>(selector_child) : miner_selector_actor{}));
  });
  add(creator_child, "bucket_creator", options_.core,
      [](tree_grower& g) { return as_child(spawn_bucket_creator(g.system_, g.domain_of(), g.options_.buckets)); });
  add(gc_child, "bucket_gc", options_.core,
      [](tree_grower& g) { return as_child(spawn_bucket_gc(g.system_, g.domain_of(), g.options_.buckets)); });
  add(retriever_child, "retriever", options_.api, [](tree_grower& g) {
    return as_child(spawn_retriever(
        g.system_, g.domain_of(),
        {g.parts_.blocks, g.parts_.pieces, g.parts_.fetcher, g.of<mender_actor>(mender_child)}, g.options_.contents));
  });
  add(keeper_child, "keeper", options_.api, [](tree_grower& g) {
    return as_child(spawn_keeper(g.system_, g.domain_of(), g.ledger_, g.pins_, g.restorer()));
  });
  add(content_child, "content", options_.api, [](tree_grower& g) {
    return as_child(
        spawn_content(g.system_, g.domain_of(), g.ledger_, g.restorer(), g.copy_checker(), g.options_.contents));
  });
}

} // namespace weir
