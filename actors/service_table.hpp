// The table of services. To add one, give it an id in actors/support/service/service_ids.hpp, include its header here
// and add one row:
//
//   WEIR_SERVICE(id, runs, make)
//
// `runs` and `make` are expressions as in tree_table.hpp. `make` returns a std::shared_ptr<service>. Services start
// after the actors of that table, in the order of the rows, and stop in reverse.
//
// There is no include guard. This file provides the includes when WEIR_SERVICE is undefined, and the rows otherwise.
#ifndef WEIR_SERVICE

// Accounts and credentials

// Collections

// IPFS

// The cluster

// Data sets
#include "actors/datasets/preparation_service.hpp"
#include "actors/replication/auction_follower.hpp"
#include "actors/replication/client_tracker.hpp"
#include "actors/replication/dataset_publisher.hpp"
#include "actors/replication/metric_collector.hpp"
#include "actors/replication/replication_service.hpp"
#include "actors/replication/replicator.hpp"

// Jobs, providers and FFS
#include "actors/queue/job_service.hpp"

#else
// clang-format off

// Accounts and credentials

// Collections

// IPFS

// The cluster

// Data sets
WEIR_SERVICE(datasets,          true,
             datasets::make_preparation_service({shelf, parts.pieces.parent_path() / "datasets", backends(),
                                                 options.core, options.prep_workers}))
WEIR_SERVICE(dataset_publisher, options.core && parts.datasets,
             datasets::make_dataset_publisher(shelf, actors.car_supplier, parts.routing.sign, parts.datasets))
WEIR_SERVICE(replicator,        makes_deals() && parts.datasets,
             datasets::make_replicator(actors.car_supplier, options.deals, parts.datasets))
WEIR_SERVICE(auctions,          makes_deals() && backends()->submit_auction,
             datasets::make_auction_follower(parts.chain, options.deals, parts.datasets))
WEIR_SERVICE(metric_collector,  options.core && parts.datasets && parts.datasets->ranking,
             datasets::make_metric_collector(parts.datasets))
WEIR_SERVICE(client_tracker,    makes_deals() && parts.datasets && parts.datasets->tracking,
             datasets::make_client_tracker(parts.chain, parts.datasets))
WEIR_SERVICE(replications,      true,
             std::make_shared<datasets::replication_service>(actors.wallet, options.deals, backends(), makes_deals()))

// Jobs, providers and FFS
WEIR_SERVICE(jobs,              true,
             queue::make_job_queue(clustered() ? queue::queue_scope::member
                                   : options.core ? queue::queue_scope::all : queue::queue_scope::none,
                                   job_services(), options.jobs))
WEIR_SERVICE(leader_jobs,       clustered() && options.core,
             queue::make_job_queue(queue::queue_scope::leader, job_services(), nullptr))

// clang-format on
#undef WEIR_SERVICE
#endif
