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
#include "actors/cluster/members/idempotency_keys.hpp"
#include "actors/cluster/members/member_service.hpp"
#include "actors/cluster/pins/cluster_pin_service.hpp"
#include "actors/cluster/replication/allocation_service.hpp"

// Data sets

// Jobs, providers and FFS

#else
// clang-format off

// Accounts and credentials

// Collections

// IPFS

// The cluster
WEIR_SERVICE(members,          true,        cluster::make_member_service())
WEIR_SERVICE(replicated_pins,  true,        cluster::make_cluster_pin_service(parts.blocks))
WEIR_SERVICE(allocations,      clustered(), cluster::make_allocation_service())
WEIR_SERVICE(idempotency_keys, clustered(), cluster::make_idempotency_key_service())

// Data sets

// Jobs, providers and FFS

// clang-format on
#undef WEIR_SERVICE
#endif
