#pragma once
// The requests of the service that owns the local copies (actors/store/local_store). A report is sent with `notify`.
#include "actors/support/service/directory.hpp"
#include "messages/actors/content.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id local_store{"local_store"};
}

/// The place of a repair or a renewal in the queue of fetches. The smaller one goes first.
struct deal_urgency {
  std::int64_t deadline = INT64_MAX; ///< of a renewal: the epoch at which the piece's last deal ends
  std::uint32_t copies = 0;          ///< that providers still have
  bool is_paid = false;              ///< its deals exist, or the budgets and the funds have just allowed them

  friend auto operator<=>(const deal_urgency&, const deal_urgency&) = default;
};

/// The `value` of the errc::disk_full with which a fetch is refused that would get room with `is_paid`.
inline constexpr const char* paid_room_value = "paid-upkeep-room";

inline error no_room_unless_paid() {
  return fail(errc::disk_full, "The rest of the disk is kept for repairs and renewals that can be paid.",
              paid_room_value);
}

/// Ends when the piece's file is on this node and intact. It comes from a member or a provider if it must, and waits
/// for room on the disk (fetch_queue.hpp). errc::unreachable if none could give it.
struct restore_piece {
  static constexpr auto service = service_ids::local_store;
  static constexpr std::chrono::hours timeout{48};
  using response = nothing;
  cid piece;
  std::optional<deal_urgency> for_deals{}; ///< set if it is needed only until it has new copies
  bool is_replica = false;                 ///< the cluster has allocated it to this member
};

/// Ends when all blocks of a content or a pin are on this node. An empty owner is the node.
struct restore_local_content {
  static constexpr auto service = service_ids::local_store;
  static constexpr auto timeout = restore_piece::timeout;
  using response = content;
  restore_content wanted;
};

/// Work waits for room: deletes the file of a `--no-store` CAR that its providers have downloaded, if the release gate
/// allows it. Returns whether the file is gone.
struct release_downloaded_car {
  static constexpr auto service = service_ids::local_store;
  static constexpr std::chrono::hours timeout{1};
  using response = bool;
  cid piece;
  status source_read; ///< the outcome of just reading all its bytes from the source
};

/// A copy of the block was unusable.
struct report_damaged_block {
  static constexpr auto service = service_ids::local_store;
  using response = nothing;
  cid block;
  chunk intact{}; ///< the verified block, if the reader has retrieved it
};

/// The piece's file was unusable, whatever was known about it.
struct report_damaged_piece {
  static constexpr auto service = service_ids::local_store;
  using response = nothing;
  cid piece;
};

} // namespace weir
