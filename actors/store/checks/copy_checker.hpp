#pragma once
// Checks that active deals are copies in fact: that providers return random
// blocks, that sectors are proven, and that operators differ.
//
// in:  deal.active and the outcomes of reads (log watch), ticks, requests to check
//      a piece, or to confirm a content before its last local copy is dropped
// out: ranges from the fetcher, sector queries to the chain, queries to other providers when no holder passes, and one
//      transaction for each piece whose results are new (copy_health.hpp)
//
// Each piece is visited once a day, however far the clock jumps. A visit asks
// the chain about its sectors, and fetches blocks if a deal is due or one of its
// providers has not been checked for a day. A healthy provider therefore gets
// one check a day, and one a week for each deal. A read whose outcome contradicts
// the provider's last check starts a check of the piece at once.
// Survives a restart: the results, in the deal records.
#include "actors/model/checks/options.hpp"
#include "actors/model/checks/requests.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/deals.hpp"
#include "messages/actors/fetch.hpp"

namespace weir {

class service;

std::shared_ptr<service> make_copy_checker(chain_actor chain, fetcher_actor fetcher, deal_carrier_actor carrier,
                                           copy_check_options options);

} // namespace weir
