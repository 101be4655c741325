#pragma once
// The service that measures what the seed words would recover. It reads the catalog back from providers and watches the
// node's addresses. What is wrong becomes a `catalog_check` record and the alert `catalog.problem`.
#include "actors/recovery/catalog/catalog_requests.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/fetch.hpp"

namespace weir::recovery {

/// It needs a pool with threads. `fetcher` must not decrypt.
std::shared_ptr<service> make_catalog_monitor(chain_actor chain, fetcher_actor fetcher);

} // namespace weir::recovery
