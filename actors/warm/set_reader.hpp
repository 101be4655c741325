#pragma once
// Reads from the chain what the judge of a data set needs.
#include "actors/support/service/ask_warm.hpp"
#include "actors/warm/set_judge.hpp"

namespace weir::warm {

struct set_query {
  caf::scheduled_actor* self = nullptr;
  chain_actor chain;
  set_record set;
  std::vector<deal> deals; ///< all of the set
  epoch now, finalized;
  unix_ms time;
  bool wants_listing = false; ///< else only the copies that are on their way are looked at
};

/// Health comes from `provenPeriods` alone: the other getters look healthy when a provider has fallen silent.
task<set_observation> observe_set(set_query query);

} // namespace weir::warm
