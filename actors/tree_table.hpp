// The table of actors. To add an actor, include its header here and add one row:
//
//   WEIR_ACTOR(name, interface, placement, runs, spawn)
//
//   name       the member of `tree` that holds its handle, and its name in the log
//   interface  its typed actor interface
//   placement  where it runs in a cluster: an `actor_placement`
//   runs       whether this node starts it; if not, its handle is null
//   spawn      starts it, and starts it again after a crash
//
// `runs` and `spawn` are expressions over the members of `tree_builder` (tree.cpp), in which `actors` holds the
// handles. Actors start in the order of the rows and stop in reverse, so put an actor below the actors that it uses.
// WEIR_ACTOR_PER_SCHEDULER starts one actor for each FFS scheduler: its handle is a vector, and `i` is the index.
//
// There is no include guard. This file provides the includes when WEIR_ACTOR is undefined, and the rows otherwise.
#ifndef WEIR_ACTOR

#include "actors/collections/object_store.hpp"
#include "actors/datasets/car_supplier.hpp"
#include "actors/datasets/dataset_reader.hpp"
#include "actors/disk/keeper.hpp"
#include "actors/ffs/cold/cold_fil.hpp"
#include "actors/ffs/hot/hot_store.hpp"
#include "actors/ffs/instances/eraser.hpp"
#include "actors/ffs/instances/powergate.hpp"
#include "actors/ffs/jobs/history.hpp"
#include "actors/ffs/jobs/job_alarm.hpp"
#include "actors/ffs/scheduler/scheduler.hpp"
#include "actors/ffs/webhooks/webhooks.hpp"
#include "actors/filecoin/deals/tracker/chain_watcher.hpp"
#include "actors/filecoin/warm/warm_fetcher.hpp"
#include "actors/store/checks/alert_log.hpp"
#include "actors/store/checks/transfer_monitor.hpp"
#include "actors/store/content/block_importer.hpp"
#include "actors/store/content/content.hpp"
#include "actors/store/piece_reader/decrypting_fetcher.hpp"
#include "actors/store/piece_reader/vault_fetcher.hpp"
#include "actors/store/pieces/builder.hpp"
#include "actors/store/pieces/host.hpp"
#include "actors/store/pieces/prover.hpp"
#include "actors/store/retrieval/retriever.hpp"
#include "actors/support/ticker.hpp"
#include "actors/support/timer.hpp"

#else
// clang-format off

WEIR_ACTOR(timer,            timer_actor,            every_node,  true,
           spawn_timer(system))
WEIR_ACTOR(ticker,           ticker_actor,           every_node,  true,
           spawn_ticker(system, actors.clock))
WEIR_ACTOR(alert_log,        alert_log_actor,        every_node,  true,
           spawn_alert_log(system, env()))

// Pieces and local storage
WEIR_ACTOR(warm_fetcher,     fetcher_actor,          every_node,  parts.fetcher,
           warm::spawn_warm_fetcher(system, env(), parts.fetcher))
WEIR_ACTOR(vault_fetcher,    fetcher_actor,          every_node,  true,
           vaults::spawn_vault_fetcher(system, env(), actors.warm_fetcher))
WEIR_ACTOR(piece_fetcher,    fetcher_actor,          every_node,  true,
           spawn_decrypting_fetcher(system, env(), actors.vault_fetcher))
WEIR_ACTOR(piece_builder,    piece_builder_actor,    leased,      options.core,
           spawn_piece_builder(system, env(), shelf, actors.piece_fetcher, options.pieces, options.limits))
WEIR_ACTOR(piece_host,       piece_host_actor,       every_node,  options.core,
           spawn_piece_host(system, env(), parts.pieces, meter, shelf))
WEIR_ACTOR(piece_prover,     piece_prover_actor,     every_node,  options.core,
           spawn_piece_prover(system, env(), parts.pieces))
WEIR_ACTOR(car_supplier,     car_supplier_actor,     every_node,  parts.datasets,
           spawn_car_supplier(system, env(), shelf, parts.pieces.parent_path() / "datasets", parts.datasets))

// Deals
WEIR_ACTOR(transfer_monitor, transfer_monitor_actor, every_node,  makes_deals(),
           spawn_transfer_monitor(system, env(), meter, options.transfers, options.deals))
WEIR_ACTOR(chain_watcher,    chain_watcher_actor,    every_node,  parts.chain,
           spawn_chain_watcher(system, env(), parts.chain))

// Uploads and downloads
WEIR_ACTOR(retriever,        retriever_actor,        every_node,  options.api,
           spawn_retriever(system, env(), {parts.blocks, parts.pieces, actors.piece_fetcher}, options.contents))
WEIR_ACTOR(block_importer,   block_importer_actor,   every_node,  options.api,
           spawn_block_importer(system, env(), ledger))
WEIR_ACTOR(keeper,           keeper_actor,           every_node,  options.api,
           spawn_keeper(system, env(), ledger, pins))
WEIR_ACTOR(content,          content_actor,          every_node,  options.api,
           spawn_content(system, env(), ledger, can_fetch(), options.contents))
WEIR_ACTOR(object_store,     object_store_actor,     every_node,  options.api,
           spawn_object_store(system, env(), ledger, multiparts))

// Data sets
WEIR_ACTOR(dataset_reader,   dataset_reader_actor,   every_node,  options.api,
           spawn_dataset_reader(system, env(), {parts.pieces, parts.pieces.parent_path() / "datasets",
                                                provider_fetcher(), actors.car_supplier, parts.datasets}))

// FFS
WEIR_ACTOR(hot_store,        ffs::hot_layer_actor,   leader_only, runs_ffs(),
           ffs::spawn_hot_store(system, env(), ledger, actors.keeper))
WEIR_ACTOR(job_alarm,        ffs::job_alarm_actor,   leader_only, runs_ffs(),
           ffs::spawn_job_alarm(system, env(), options.ffs.stuck_after))
WEIR_ACTOR(ffs_history,      ffs::history_actor,     leader_only, runs_ffs(),
           ffs::spawn_history(system, env(), options.ffs.history))
WEIR_ACTOR(eraser,           ffs::eraser_actor,      every_node,  true,
           ffs::spawn_eraser(system, env()))
WEIR_ACTOR(webhooks,         ffs::webhooks_actor,    leader_only, runs_ffs() && parts.poster,
           ffs::spawn_webhooks(system, env(), parts.poster))
WEIR_ACTOR_PER_SCHEDULER(cold,      ffs::cold_layer_actor, leader_only, runs_ffs(),
           ffs::spawn_cold_fil(system, env(), {ledger, actors.content, makes_deals()}, options.ffs.schedulers[i]))
WEIR_ACTOR_PER_SCHEDULER(scheduler, ffs::scheduler_actor,  leader_only, runs_ffs(),
           ffs::spawn_scheduler(system, env(),
                                {hot_layers(i), actors.cold[i], actors.content, scheduler_names()},
                                options.ffs.schedulers[i]))
WEIR_ACTOR(ffs,              ffs::manager_actor,     leader_only, runs_ffs(),
           ffs::spawn_manager(system, env(),
                              {schedulers(), actors.content, options.ffs.limits, parts.chain, actors.keeper}))

// clang-format on
#undef WEIR_ACTOR
#undef WEIR_ACTOR_PER_SCHEDULER
#endif
