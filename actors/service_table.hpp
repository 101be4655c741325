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
#include "actors/credentials/credential_service.hpp"
#include "actors/users/account_service.hpp"
#include "actors/users/deletion_service.hpp"

// Collections
#include "actors/collections/collection_service.hpp"

// IPFS
#include "actors/cluster/data/data_replicas.hpp"
#include "actors/cluster/data/user_blocks.hpp"
#include "actors/collections/pending_entries.hpp"
#include "actors/ipfs/pins/pin_queue.hpp"
#include "actors/ipfs/pins/pin_service.hpp"
#include "actors/ipfs/routing/announcer.hpp"
#include "actors/ipfs/routing/name_service.hpp"
#include "actors/ipfs/swarm/swarm_service.hpp"

// The cluster

// Data sets

// Jobs, providers and FFS
#include "actors/ffs_settings/settings_service.hpp"
#include "actors/providers/provider_service.hpp"

#else
// clang-format off

// Accounts and credentials
WEIR_SERVICE(credentials, true, std::make_shared<credentials::credential_service>(options.accounts))
WEIR_SERVICE(accounts,    true, std::make_shared<accounts::account_service>(
                                    accounts::account_parts{options.accounts, parts.chain, actors.miner_selector}))
WEIR_SERVICE(deletions,   options.core, std::make_shared<accounts::deletion_service>(actors.keeper))

// Collections
WEIR_SERVICE(collections, true,
             std::make_shared<collections::collection_service>(
                 collections::collection_parts{actors.object_store, actors.keeper, multiparts}))

// IPFS
WEIR_SERVICE(swarm,          parts.swarm,
             ipfs::make_swarm_service(parts.swarm))
WEIR_SERVICE(pins,           true,
             std::make_shared<ipfs::pin_service>(
                 ipfs::pin_service_parts{{parts.records, ledger, parts.ipfs_network}, actors.keeper,
                                         actors.public_indexer, parts.swarm, collections::add_pending_entry}))
WEIR_SERVICE(pin_queue,      options.api && parts.ipfs_network,
             ipfs::make_pin_queue({{parts.records, ledger, parts.ipfs_network}, actors.keeper, actors.public_indexer,
                                   cluster::with_user_blocks, cluster::replicate_content,
                                   cluster::await_acknowledgement}))
WEIR_SERVICE(names,          parts.routing.sign,
             routing::make_name_service(parts.routing))
WEIR_SERVICE(root_announcer, parts.routing.announces_roots,
             routing::make_root_announcer(parts.routing.router))
WEIR_SERVICE(name_announcer, parts.routing.announces_names,
             routing::make_name_announcer(parts.routing.router))

// The cluster

// Data sets

// Jobs, providers and FFS
WEIR_SERVICE(provider_settings, true, make_provider_service())
WEIR_SERVICE(ffs_settings, true,
             ffs::make_settings_service({caf::actor_cast<tenant_wallet_actor>(actors.wallet), actors.ffs, actors.eraser},
                                        options.ffs))

// clang-format on
#undef WEIR_SERVICE
#endif
