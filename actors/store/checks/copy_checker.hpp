#pragma once
// Checks that active deals are copies in fact: that providers return random
// blocks, that sectors are proven, and that operators differ.
//
// in:  deal.active and the outcomes of reads (log watch), ticks, requests to check
//      a piece, or those of a content before it is offloaded
// out: ranges from the fetcher, sector queries to the chain, queries to other providers when no holder passes, and one
//      transaction for each piece whose results are new (copy_health.hpp)
//
// Each piece is visited once a day, however far the clock jumps. A visit asks
// the chain about its sectors, and fetches blocks if a deal is due or one of its
// providers has not been checked for a day. A healthy provider therefore gets
// one check a day, and one a week for each deal. A read whose outcome contradicts
// the provider's last check starts a check of the piece at once.
// Survives a restart: the results, in the deal records.
#include "actors/model/checks/requests.hpp"
#include "actors/store/checks/check_runner.hpp"

namespace weir {

std::shared_ptr<service> make_copy_checker(check_parts parts);

} // namespace weir
