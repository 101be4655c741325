#pragma once
// Keeps what is known of the storage providers, and chooses among them.
//
// in:  select_providers, ticks
// out: chain and carrier requests; provider.seen, provider.changed, provider.lost
// An entry is asked again when it is stale, a provider that does not answer
// with back-off; nothing is asked while the chain is quiet.
// Survives a restart: the provider records. A selection waits until the
// providers were looked at once, or for some epochs if enough were found.
#include "actors/filecoin/providers/ask_times.hpp"
#include "actors/model/deals/provider_rules.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/providers/select.hpp"

namespace weir {

class service;

struct selector_options {
  selection_limits limits;
  ask_pauses pauses;
  epoch_delta list_every = 2880; ///< how often the chain is asked for new providers
  epoch_delta list_again = 10;   ///< the same when those that are known are too few
  epoch_delta patience = 4;      ///< how long a selection waits for more than it needs
  std::size_t at_once = 8;
};

std::shared_ptr<service> make_miner_selector(chain_actor chain, deal_carrier_actor carrier, selector_options options);

} // namespace weir
