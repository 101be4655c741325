#pragma once
// The requests of the services that take the CARs of replications to their deals. See docs/internals/transfers.md.
#include "actors/datasets/replication/failing_url.hpp"
#include "actors/model/budgets/upkeep.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "messages/types/cluster.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id piece_stager{"piece_stager"};
} // namespace service_ids

/// A CAR of a replication, as its plan knows it.
struct queued_car {
  budgets::promise_key key;
  std::string replication;
  std::uint64_t piece_size = 0;
  bool is_upkeep = false; ///< it lacks a repair or a renewal
};

struct car_admission {
  std::uint32_t wanted = 0;       ///< the deals that may be made now
  std::vector<address> only{};    ///< the providers that meet the criteria
  std::vector<address> named{};   ///< by the criteria
  std::vector<address> limited{}; ///< have no room for this CAR now
  error blocked{errc::none};      ///< why no provider can be asked
  bool is_queued = false;         ///< it is blocked until a provider has room
  bool awaits_trial = false;      ///< what it waits for is the first check of a new provider
  epoch retry_at = no_epoch;
  std::uint64_t pad_to = 0; ///< a larger piece that more providers take
  std::uint32_t max_deals = 0;
  bool allows_padding = false;
  std::vector<cluster::member_id> servers{}; ///< the members that can serve it; empty: this node does
};

/// Narrows a plan to the providers that its replication may ask now. A CAR that waits for room gets a place in the
/// queue, and the deal maker gets `plan_car` when there is room.
struct admit_car {
  static constexpr auto service = service_ids::replication_queue;
  using response = car_admission;
  queued_car car;
  selection_request selection;
  std::uint32_t copies = 0;
  epoch_delta max_back_off = 0; ///< of a provider after a rejection
  bool may_pad = false;
};

/// Moves the CAR into a larger piece. If that fails for another reason than room, its next plan keeps the piece.
struct pad_car {
  static constexpr auto service = service_ids::replication_queue;
  static constexpr auto timeout = 2 * restore_piece::timeout;
  using response = nothing;
  budgets::promise_key key;
  std::uint64_t piece_size = 0;
};

/// Has the CAR's file put on the member that will serve it. Returns true if it is there, and false if that has begun:
/// `car_staged` follows. errc::overloaded if the CAR has been queued, because that member has no room.
struct stage_car {
  static constexpr auto service = service_ids::replication_queue;
  using response = bool;
  queued_car car;
  cluster::member_id server; ///< empty: this node, which was not chosen among members
  deal_urgency urgency;
};

/// Follows every plan of a content with its own terms.
struct end_car_plan {
  static constexpr auto service = service_ids::replication_queue;
  using response = nothing;
  budgets::promise_key key;
  bool is_queued = false;    ///< it keeps the place that it got in this plan
  bool keeps_server = false; ///< it waits for the link or for its file
};

/// A deal has changed, so a provider may have room.
struct wake_cars {
  static constexpr auto service = service_ids::replication_queue;
  using response = nothing;
};

struct plan_car {
  static constexpr auto service = service_ids::deal_maker;
  using response = nothing;
  budgets::promise_key key;
};

struct car_staged {
  static constexpr auto service = service_ids::deal_maker;
  using response = nothing;
  budgets::promise_key key;
  status outcome;
};

/// Ends when the piece's file is on this node and intact. A CAR with a source is generated, and any other file comes
/// from a member or a provider. errc::timeout if it still waits for its turn.
struct stage_piece {
  static constexpr auto service = service_ids::piece_stager;
  static constexpr auto timeout = 2 * restore_piece::timeout;
  using response = nothing;
  cid piece;
  std::optional<deal_urgency> for_deals{};
  bool is_server = false; ///< the leader has chosen this member to serve it
};

} // namespace weir
