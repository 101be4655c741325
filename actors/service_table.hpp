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

// The cluster

// Data sets

// Jobs, providers and FFS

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

// The cluster

// Data sets

// Jobs, providers and FFS

// clang-format on
#undef WEIR_SERVICE
#endif
