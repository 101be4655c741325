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

// Jobs, providers and FFS
#include "actors/ffs_settings/settings_service.hpp"
#include "actors/providers/provider_service.hpp"

#else
// clang-format off

// Accounts and credentials

// Collections

// IPFS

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
