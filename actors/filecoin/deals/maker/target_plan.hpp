#pragma once
// The data of one pass of the deal maker. A pass plans one replication target: that of a piece, or of a content with
// its own terms.
#include "actors/datasets/replication/queue/requests.hpp"
#include "actors/model/budgets/tables.hpp"
#include "actors/model/budgets/upkeep.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/store/holdings/local_store_requests.hpp"

namespace weir {

using budgets::promise_key;

/// How far a target is that must show its deals to be payable before its piece is fetched: see paid_restores.hpp.
enum class payment_check : std::uint8_t { none, queued, due, passed };

/// What one pass has found out and decided so far.
struct target_plan {
  promise_key key;
  piece what;
  std::uint32_t copies = 0;
  deal_terms terms;
  std::vector<deal> present; ///< all deals of the piece
  deal_plan plan;
  address client;
  selection_answer answer;
  std::vector<deal> intents;
  error over_budget{errc::none}; ///< why some of the chosen providers get no intent
  std::uint32_t upkeep = 0;      ///< how many of the wanted deals are repairs or renewals
  std::vector<budgets::deal_charge> charges;
  bool split_tried = false;
  bool stays_queued = false; ///< it keeps its place or its turn in the transfer queue after this pass
  std::optional<stored<replication>> replicated;
  car_admission admission;     ///< what its replication allows now
  cluster::member_id server{}; ///< the member that serves it, if that is chosen among several
  bool is_staging = false;     ///< its file is being put on that member
  bool lacks_approval = false;
  payment_check payment = payment_check::none;
  bool is_dry_run = false; ///< the piece is not here, and the pass only finds out whether its deals can be paid
  std::vector<warm::set_record> new_sets{};

  /// Whether providers download the piece from this node or its cluster.
  bool is_hosted_here() const;
  /// How many of the wanted deals replace copies that were active once.
  std::uint32_t count_upkeep() const;
  /// The funds that all intents need.
  token_amount price() const;
  /// The rank of the piece's restore. Renewals go first, by deadline, and then the repairs with the fewest copies.
  deal_urgency urgency() const;
};

/// How a plan ends, unless it fails.
struct plan_outcome {
  enum class kind : std::uint8_t {
    done,      ///< whatever must follow is arranged
    in_line,   ///< another plan of its payer comes first, and marks this target when it ends
    satisfied, ///< no deal is missing
    payable,   ///< the budgets and the funds allow the deals of a dry run
    waiting,   ///< it shows `why`, and is made again at `retry_at` or after news
  };
  kind what = kind::done;
  error why{errc::none};
  epoch retry_at = no_epoch; ///< by default in an hour

  static plan_outcome done() { return {}; }
  static plan_outcome in_line() { return {kind::in_line}; }
  static plan_outcome satisfied() { return {kind::satisfied}; }
  static plan_outcome payable() { return {kind::payable}; }
  static plan_outcome wait(error why, epoch retry_at = no_epoch) { return {kind::waiting, std::move(why), retry_at}; }
};

/// The result of a step that can end the plan. If it is empty, the plan continues.
using early_outcome = std::optional<plan_outcome>;

} // namespace weir
