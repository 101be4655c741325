#pragma once
// Reads from the chain what the judge of a data set needs.
#include "actors/filecoin/warm/set_judge.hpp"
#include "actors/support/service/ask_warm.hpp"

namespace weir::warm {

inline constexpr std::size_t max_set_pieces = 1'000'000;

/// The live pieces from an id on, by id.
task<std::map<std::uint64_t, cid>> list_set_pieces(caf::scheduled_actor* self, chain_actor chain,
                                                   std::uint64_t data_set, std::uint64_t first_id);

/// The lowest id that a piece of this addition can have. The contract records only where it ends.
inline std::uint64_t first_id_of_batch(const nonce_use& use) {
  return use.next_piece_id - std::min<std::uint64_t>(use.next_piece_id, max_pieces_per_addition);
}

struct set_query {
  caf::scheduled_actor* self = nullptr;
  chain_actor chain;
  set_record set;
  std::vector<deal> deals; ///< all of the set
  epoch now, finalized;
  unix_ms time;
  bool wants_listing = false;          ///< if false, only pending copies are checked
  epoch challenges_read_at = no_epoch; ///< when the challenged range was last asked for
  epoch newest_proof = no_epoch;       ///< of any of the node's sets
};

/// Asks for the chain's head, and returns at least `query.now`. It dates an earlier reading of the latest state: the
/// node can lag behind the chain, and a reading that is dated too early would count a proof that does not cover the
/// piece.
task<epoch> read_head_epoch(const set_query& query);

/// Health comes from `provenPeriods` alone: the other getters look healthy when a provider has fallen silent.
task<set_observation> observe_set(set_query query);

} // namespace weir::warm
