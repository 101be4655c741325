#pragma once
// Moves a data set and its deals to what the chain shows. Plain logic.
#include "actors/model/deals/plan.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/support/domain.hpp"
#include "messages/types/warm.hpp"

#include <map>
#include <set>
#include <span>

namespace weir::warm {

/// Where the piece of a deal is on chain.
struct landing {
  std::uint64_t data_set = 0; ///< 0: it is not there
  std::uint64_t piece_id = 0;
  bool is_final = false;
  bool is_overdue = false;   ///< not there, and past its time limit
  bool ends_batch = false;   ///< it is the last piece of its addition
  bool is_displaced = false; ///< not there, because another batch has used its nonce
};

/// What a complete reading of a set adds.
struct set_listing {
  uint256 rail;
  epoch end = no_epoch;
  bool is_end_pending = false;         ///< the head shows an end, which a reorganization can still take back
  epoch activation = no_epoch;         ///< proving period 0 starts after it
  std::map<std::uint64_t, cid> pieces; ///< by id
  std::set<std::uint64_t> being_removed;
  std::set<deal_uuid> vanished; ///< their pieces are not in the final state either
  epoch proven_at = no_epoch, unproven_since = no_epoch;
  bool is_settled = false;

  bool has_piece_of(const deal& d) const;
};

struct set_observation {
  std::string set;
  epoch now;
  unix_ms time;
  std::int64_t period = 0, window = 0;
  std::uint64_t data_set = 0; ///< 0: it was not created
  bool is_final = false;      ///< of `data_set`
  std::map<deal_uuid, landing> landings;
  std::optional<std::uint64_t> challenged_up_to; ///< the proofs cover the pieces with ids up to this one
  epoch challenged_at = no_epoch;                ///< the chain's head after that was read, which can be after `now`
  std::optional<set_listing> listing;
  bool has_read_challenges = false;
  epoch confirm_at = no_epoch; ///< the listing leaves out bad news, which can be confirmed from then on
};

/// Applies the observation to these deals of the set.
result<transaction_builder> judge_copies(const records::reader& state, const set_observation& seen,
                                         std::span<const deal_uuid> ids, const deal_policy& policy);

/// Stores the last proof once for all healthy copies of the set. Commit it after `judge_copies` has marked the others.
result<transaction_builder> record_proof(const records::reader& state, const set_observation& seen);

/// Gives a listed piece that no deal claims to the deal that was given up for it, or to a new deal if the node wants
/// copies of that piece. The transaction is empty if neither applies. `is_pending` is set if a deal is about to claim
/// it.
result<transaction_builder> adopt_piece(const records::reader& state, const set_observation& seen,
                                        const stored_piece& listed, deal_uuid new_id, bool& is_pending);

result<transaction_builder> judge_set(const records::reader& state, const set_observation& seen,
                                      std::uint64_t unknown_pieces);

/// Adds paid calls to the record of the set.
result<transaction_builder> with_fees(const records::reader& state, const std::string& set_id, const fee_counts& paid,
                                      epoch now, transaction_builder t = {});

/// The record for a set of the account, if its metadata names this node.
std::optional<set_record> own_set_record(const data_set& listed, const metadata& entries,
                                         const account_record& account);
result<transaction_builder> record_found_set(const records::reader& state, const set_record& found);

/// Closes a set that has no deal that counts or may still count, and no unknown piece. It reads every deal.
result<transaction_builder> close_if_unused(const records::reader& state, const std::string& set_id, epoch now);

/// The provider fixes the pieces of a period during the one before at the earliest. So without a closer look, the
/// second period after a piece has landed is the first that is known to cover it.
epoch surely_covered_from(const set_observation& seen);

} // namespace weir::warm
