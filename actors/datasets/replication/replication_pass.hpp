#pragma once
// One transaction that brings a replication up to date: the deal terms of its CARs, its counts and its problem. A pass
// reads only the CARs that were marked since the last one, so a deal costs the same in a data set of any size.

#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/plan.hpp"
#include "messages/actors/dataset_backends.hpp"

#include <map>
#include <set>

namespace weir::datasets {

struct car_counts {
  std::uint32_t total = 0, completed = 0, in_progress = 0; ///< CARs
  std::uint32_t active_deals = 0, pending_deals = 0;

  void add(const car_counts& other);
  void subtract(const car_counts& other);
};

/// What earlier passes have read. It is in memory only, and is read again when the replication's settings change.
struct replication_memory {
  struct known_content {
    std::uint32_t uses = 0; ///< equal CARs share a content; 0 for an earlier index
    car_counts counts{};
  };

  std::string settings; ///< for which the rest holds
  replication_limits limits;
  std::set<cid> unseen_pieces; ///< of `limits`, that no CAR has
  std::map<content_id, known_content> contents;
  std::set<std::uint32_t> rows; ///< the numbers of the generations or CAR files in `contents`
  std::string complete_until;   ///< the key up to which no row is missing
  car_counts counts;
  std::set<content_id> marked, unhosted;
  std::map<content_id, problem> blocked;
  /// Those that only lack room, each with the revision of its problem. A CAR keeps that until its next turn, so only
  /// the newest says what limits the replication now.
  std::map<content_id, std::pair<revision, problem>> waiting;
  bool has_earlier_indexes = false; ///< that are not retired; the replicator clears it
};

struct pass_context {
  const records::reader& state;
  const deal_policy& policy;
  const dataset_backends& backends;
  epoch now;
  unix_ms time;
  bool is_own_prefix = false; ///< the replication's URL prefix leads to this node's pieces listener
  problem url_problem{};
};

/// Can be called again if its transaction is not committed: a content stays marked until it needs no change.
result<transaction_builder> run_replication_pass(const pass_context& context, const std::string& id,
                                                 replication_memory& memory);

} // namespace weir::datasets
