#pragma once
// The requests of the transfer queue. See docs/internals/transfers.md.
#include "actors/model/deals/requests.hpp"
#include "actors/model/transfers/transfer_demand.hpp"

#include <atomic>
#include <memory>

namespace weir {

namespace service_ids {
inline constexpr service_id transfer_queue{"transfer_queue", actor_placement::leader_only};
}

struct download_turn {
  std::uint32_t count = 0; ///< the deals that may be proposed now
  std::string server{};    ///< the member whose link they use
};

/// Asks for the turn of a replication target. With a count of 0 the target keeps its place, and the deal
/// maker gets `plan_piece` when its turn has come. `end_transfer` gives up the place or the turn.
struct request_downloads {
  static constexpr auto service = service_ids::transfer_queue;
  using response = download_turn;
  std::string key;
  cid piece;
  transfer_demand demand;
  std::vector<std::string> servers{}; ///< the members that can serve it; empty: this node
};

/// Has a committed intent proposed to its provider. The answer does not wait for that; `delivery_ended` follows.
struct deliver_deal {
  static constexpr auto service = service_ids::transfer_queue;
  using response = nothing;
  deal_uuid uuid;
  bool may_have_arrived = true; ///< then the provider is queried first
};

/// The provider has accepted an intent of this target, or the intent has ended.
struct delivery_ended {
  static constexpr auto service = service_ids::deal_maker;
  using response = nothing;
  cid piece;
  content_id content;
};

/// Ends when the upload of a warm copy may start. The turn lasts until `end_transfer`, or until `sent` expires.
/// errc::cancelled if the copy ends first.
struct request_upload {
  static constexpr auto service = service_ids::transfer_queue;
  static constexpr std::chrono::hours timeout{48};
  using response = nothing;
  deal_uuid uuid; ///< its text is the key
  cid piece;
  transfer_demand demand;
  std::weak_ptr<const std::atomic<std::uint64_t>> sent; ///< the bytes that the upload has sent
  bool is_for_vault = false;                            ///< then `uuid` is of no deal
};

struct end_transfer {
  static constexpr auto service = service_ids::transfer_queue;
  using response = nothing;
  std::string key;
  bool is_delivered = false; ///< for an upload that has succeeded
  std::uint64_t sent = 0;    ///< by that upload
};

} // namespace weir
