// The table of services. To add one, declare its id beside its requests, include its header here and add one row:
//
//   WEIR_SERVICE(id, runs, make)
//
// `runs` and `make` are expressions as in tree_table.hpp. `make` returns a std::shared_ptr<service>. Services start
// after the actors of that table, in the order of the rows, and stop in reverse.
//
// There is no include guard. This file provides the includes when WEIR_SERVICE is undefined, and the rows otherwise.
#ifndef WEIR_SERVICE

// The ids that no header below declares
#include "actors/cluster/pins/pin_requests.hpp"
#include "actors/datasets/dataset_requests.hpp"
#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/ipfs/routing/name_requests.hpp"
#include "actors/jobs/job_requests.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"

// Accounts and credentials
#include "actors/accounts/credentials/credential_service.hpp"
#include "actors/accounts/users/account_service.hpp"
#include "actors/accounts/users/deletion_service.hpp"

// Deals
#include "actors/filecoin/deals/maker/deal_maker.hpp"
#include "actors/filecoin/deals/tracker/deal_tracker.hpp"
#include "actors/filecoin/deals/transfers/transfer_queue.hpp"
#include "actors/filecoin/providers/selector.hpp"
#include "actors/filecoin/wallet/wallet.hpp"
#include "actors/store/checks/copy_checker.hpp"
#include "actors/store/checks/copy_confirmer.hpp"

// Buckets
#include "actors/buckets/checker.hpp"
#include "actors/buckets/creator.hpp"
#include "actors/buckets/gc.hpp"
#include "actors/buckets/processor.hpp"

// Stored contents
#include "actors/disk/disk_service.hpp"
#include "actors/disk/move_completion.hpp"
#include "actors/disk/regrouper.hpp"
#include "actors/disk/room_service.hpp"
#include "actors/filecoin/deals/rollup.hpp"
#include "actors/store/content/local_copy_service.hpp"
#include "actors/store/encryption/settings_recorder.hpp"
#include "actors/store/local_store/local_store.hpp"

// Collections
#include "actors/collections/collection_service.hpp"
#include "actors/collections/version_expiry.hpp"

// Encryption
#include "actors/store/encryption/encryption_service.hpp"

// IPFS
#include "actors/cluster/data/user_blocks.hpp"
#include "actors/collections/pending_entries.hpp"
#include "actors/ipfs/auto_retrieve.hpp"
#include "actors/ipfs/pins/pin_queue.hpp"
#include "actors/ipfs/pins/pin_service.hpp"
#include "actors/ipfs/public_indexer.hpp"
#include "actors/ipfs/routing/announcer.hpp"
#include "actors/ipfs/routing/name_service.hpp"
#include "actors/ipfs/swarm/swarm_service.hpp"
#include "actors/model/replicas/data_replicas.hpp"

// The cluster
#include "actors/cluster/data/index_copier.hpp"
#include "actors/cluster/data/replica_registrar.hpp"
#include "actors/cluster/members/idempotency_keys.hpp"
#include "actors/cluster/members/member_service.hpp"
#include "actors/cluster/members/policy_service.hpp"
#include "actors/cluster/pins/cluster_pin_service.hpp"
#include "actors/cluster/replication/allocation_service.hpp"

// The catalog
#include "actors/recovery/catalog/catalog_service.hpp"
#include "actors/recovery/catalog/limit_recorder.hpp"
#include "actors/recovery/deletions/held_deletion_service.hpp"
#include "actors/recovery/monitor/catalog_monitor.hpp"
#include "actors/recovery/runs/run_service.hpp"
#include "actors/vaults/vault_service.hpp"

// Data sets
#include "actors/datasets/preparation_service.hpp"
#include "actors/datasets/replication/auction_follower.hpp"
#include "actors/datasets/replication/client_tracker.hpp"
#include "actors/datasets/replication/dataset_publisher.hpp"
#include "actors/datasets/replication/metric_collector.hpp"
#include "actors/datasets/replication/queue/piece_stager.hpp"
#include "actors/datasets/replication/queue/replication_queue.hpp"
#include "actors/datasets/replication/replication_service.hpp"
#include "actors/datasets/replication/replicator.hpp"

// Risks and health
#include "actors/health/health_service.hpp"
#include "actors/health/risks/risk_service.hpp"

// Warm Storage
#include "actors/filecoin/warm/funds_service.hpp"
#include "actors/filecoin/warm/repacking.hpp"
#include "actors/filecoin/warm/warm_services.hpp"

// Jobs, providers and FFS
#include "actors/ffs/ffs_settings/settings_service.hpp"
#include "actors/filecoin/providers/provider_service.hpp"
#include "actors/jobs/job_service.hpp"

#else
// clang-format off

// The release gate asks it for checks, also in the first pass of another service.
WEIR_SERVICE(copy_confirmer, true,
             make_copy_confirmer({parts.chain, actors.piece_fetcher, parts.carrier, check_options()}))

// The services below it ask for local copies.
WEIR_SERVICE(local_store, true,
             make_local_store(shelf, actors.car_supplier, actors.piece_fetcher, options.deals, options.scrubs,
                              options.pieces))

// Deals
WEIR_SERVICE(wallet,         true,          make_wallet(parts.keys, parts.chain, options.wallet))
WEIR_SERVICE(miner_selector, makes_deals(), make_miner_selector(parts.chain, parts.carrier, {.limits = options.limits}))
WEIR_SERVICE(copy_checker,   true,
             make_copy_checker({parts.chain, actors.piece_fetcher, parts.carrier, check_options()}))
WEIR_SERVICE(transfer_queue, makes_deals(),
             make_transfer_queue({parts.chain, parts.carrier, parts.piece_url, shelf, meter}, options.deals))
WEIR_SERVICE(piece_stager,   makes_deals(), make_piece_stager({shelf, actors.car_supplier, meter, parts.piece_url}))
WEIR_SERVICE(replication_queue, makes_deals(),
             datasets::make_replication_queue({shelf, options.limits, options.pieces.max_piece}, options.deals))
WEIR_SERVICE(deal_maker,     makes_deals(),
             make_deal_maker({parts.chain, parts.piece_url, shelf, options.pieces, options.limits,
                              options.requires_budget},
                             options.deals, options.checks.scheduled))
WEIR_SERVICE(deal_tracker,   makes_deals(),
             make_deal_tracker({parts.chain, parts.carrier}, options.deals))

// Stored contents
WEIR_SERVICE(rollup,       options.core, make_rollup())
WEIR_SERVICE(regrouper,    options.core, make_regrouper())
WEIR_SERVICE(move_completion, options.core, make_move_completion())
WEIR_SERVICE(local_copies, options.api,
             make_local_copy_service(shelf, can_fetch(), {require_credential}))

// Buckets
WEIR_SERVICE(bucket_checker,   makes_deals(), make_bucket_checker())
WEIR_SERVICE(bucket_processor, options.core,
             make_bucket_processor(actors.piece_builder, options.pieces.follow_asks && makes_deals()))
WEIR_SERVICE(bucket_creator,   options.core,  make_bucket_creator(options.buckets))
WEIR_SERVICE(bucket_gc,        options.core,  make_bucket_gc(options.buckets))

// The disk
WEIR_SERVICE(disk_space, parts.free_disk,
             make_disk_service(shelf, disk_settings(), [link = actors.link] { return link->rate(); },
                               {parts.pieces.parent_path() / "datasets", parts.datasets}))
WEIR_SERVICE(disk_room, true, make_room_service(shelf, disk_settings().keep_free != 0))

// Accounts and credentials
WEIR_SERVICE(credentials, true, std::make_shared<credentials::credential_service>(options.accounts))
WEIR_SERVICE(accounts,    true, std::make_shared<accounts::account_service>(
                                    accounts::account_parts{options.accounts, parts.chain}))
WEIR_SERVICE(deletions,   true, std::make_shared<accounts::deletion_service>())

// Collections
WEIR_SERVICE(collections, true,
             std::make_shared<collections::collection_service>(
                 collections::collection_parts{actors.object_store, actors.keeper, multiparts, options.versions}))
WEIR_SERVICE(version_expiry, true, collections::make_version_expiry_service())

// Encryption
WEIR_SERVICE(encryption, true, make_encryption_service(actors.piece_builder))

// IPFS
WEIR_SERVICE(swarm,          parts.swarm,
             ipfs::make_swarm_service(parts.swarm))
WEIR_SERVICE(public_indexer, parts.ipfs_network,
             make_public_indexer(parts.blocks, parts.ipfs_network))
WEIR_SERVICE(pins,           true,
             std::make_shared<ipfs::pin_service>(
                 ipfs::pin_service_parts{{parts.records, ledger, parts.ipfs_network}, actors.keeper,
                                         parts.swarm, collections::add_pending_entry}))
WEIR_SERVICE(pin_queue,      options.api && parts.ipfs_network,
             ipfs::make_pin_queue({{parts.records, ledger, parts.ipfs_network}, actors.keeper,
                                   cluster::with_user_blocks, cluster::replicate_content,
                                   cluster::await_acknowledgement}))
WEIR_SERVICE(names,          parts.routing.sign,
             routing::make_name_service(parts.routing))
WEIR_SERVICE(root_announcer, parts.routing.announces_roots,
             routing::make_root_announcer(parts.routing, parts.blocks))
WEIR_SERVICE(name_announcer, parts.routing.announces_names,
             routing::make_name_announcer(parts.routing.router))
WEIR_SERVICE(auto_retrieve,  options.api && parts.retrievals,
             ipfs::make_auto_retrieve_service(parts.retrievals, actors.retriever))

// The cluster
WEIR_SERVICE(members,          true,        cluster::make_member_service())
WEIR_SERVICE(cluster_policy,   true,        cluster::make_policy_service())
WEIR_SERVICE(replicated_pins,  true,        cluster::make_cluster_pin_service(parts.blocks))
WEIR_SERVICE(allocations,      clustered(), cluster::make_allocation_service())
WEIR_SERVICE(idempotency_keys, clustered(), cluster::make_idempotency_key_service())
WEIR_SERVICE(member_registrar, clustered(), cluster::make_replica_registrar(shelf, cluster::registrar_role::member))
WEIR_SERVICE(leader_registrar, clustered(), cluster::make_replica_registrar(shelf, cluster::registrar_role::leader))
WEIR_SERVICE(index_copier,     clustered(), cluster::make_index_copier())

// The catalog
WEIR_SERVICE(limit_recorder, true, recovery::make_limit_recorder())
WEIR_SERVICE(settings_recorder, true, make_settings_recorder())
WEIR_SERVICE(catalog,          makes_deals(), recovery::make_catalog_service(ledger, options.deals))
WEIR_SERVICE(held_deletions,   true, recovery::make_held_deletion_service())
WEIR_SERVICE(runs,             options.core,  recovery::make_run_service())
WEIR_SERVICE(catalog_monitor,  makes_deals() && parts.detach,
             recovery::make_catalog_monitor(parts.chain, actors.warm_fetcher))

// Vaults
WEIR_SERVICE(vaults,           options.core,
             vaults::make_vault_service(shelf, actors.vault_fetcher, parts.pieces.parent_path()))

// Data sets
WEIR_SERVICE(datasets,          true,
             datasets::make_preparation_service({shelf, parts.pieces.parent_path() / "datasets", backends(),
                                                 options.core, options.prep_workers,
                                                 makes_deals() && disk_settings().keep_free != 0}))
WEIR_SERVICE(dataset_publisher, options.core && parts.datasets,
             datasets::make_dataset_publisher(shelf, actors.car_supplier, parts.routing.sign, parts.datasets))
WEIR_SERVICE(replicator,        makes_deals() && parts.datasets,
             datasets::make_replicator(actors.car_supplier, options.deals, parts.datasets))
WEIR_SERVICE(auctions,          makes_deals() && backends()->submit_auction,
             datasets::make_auction_follower(parts.chain, options.deals, parts.datasets, parts.piece_url))
WEIR_SERVICE(metric_collector,  options.core && parts.datasets && parts.datasets->ranking,
             datasets::make_metric_collector(parts.datasets))
WEIR_SERVICE(client_tracker,    makes_deals() && parts.datasets && parts.datasets->tracking,
             datasets::make_client_tracker(parts.chain, parts.datasets))
WEIR_SERVICE(replications,      true,
             std::make_shared<datasets::replication_service>(options.deals, backends(), makes_deals()))

// Risks
WEIR_SERVICE(risks, options.core && parts.world.chain, risks::make_risk_service(actors.car_supplier))

// Warm Storage
WEIR_SERVICE(warm_accounts, options.core,  warm::make_account_service({parts.chain}, options.limits))
WEIR_SERVICE(warm_funds,    makes_deals(), warm::make_funds_service())
WEIR_SERVICE(warm_sets,     makes_deals(), warm::make_set_service({parts.chain}, options.deals))
WEIR_SERVICE(warm_retention, makes_deals(), warm::make_retention_service(shelf, actors.car_supplier))
WEIR_SERVICE(warm_repacking, options.core, warm::make_repacking_service(shelf, actors.piece_fetcher, options.pieces))
WEIR_SERVICE(warm_uploads,  makes_deals(),
             warm::make_upload_service({parts.chain}, shelf, options.deals))

// Jobs, providers and FFS
WEIR_SERVICE(provider_settings, true, make_provider_service())
WEIR_SERVICE(ffs_settings, true,
             ffs::make_settings_service({actors.ffs, actors.eraser},
                                        options.ffs))
WEIR_SERVICE(jobs,              true,
             queue::make_job_queue(clustered() ? queue::queue_scope::member
                                   : options.core ? queue::queue_scope::all : queue::queue_scope::none,
                                   job_services(), options.jobs))
WEIR_SERVICE(leader_jobs,       clustered() && options.core,
             queue::make_job_queue(queue::queue_scope::leader, job_services(), nullptr))

// It stops first, so that the end of the others raises nothing.
WEIR_SERVICE(health, parts.health.sender, health::make_health_service(parts.health, options.health, options.ffs, shelf))

// clang-format on
#undef WEIR_SERVICE
#endif
