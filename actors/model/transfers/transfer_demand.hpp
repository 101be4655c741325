#pragma once
// What waits for the node's link, in which order, and how long it may take.
#include <chrono>
#include <cstdint>

namespace weir {

enum class transfer_kind : std::uint8_t {
  download, ///< a market deal, whose provider downloads the piece
  upload,   ///< a warm copy
};

/// Boost gives a download up after 24 hours, and the link may be off at night.
inline constexpr std::chrono::seconds max_download_time = std::chrono::hours{12};
/// Curio ends an upload after 30 minutes, and it cannot be resumed.
inline constexpr std::chrono::seconds max_upload_time = std::chrono::minutes{27};

/// Whether an upload cannot end in time even if it has the link to itself. `link_rate` is 0 if it is not known.
inline bool is_too_large_to_upload(std::uint64_t size, std::uint64_t link_rate) {
  return link_rate != 0 && size / static_cast<std::uint64_t>(max_upload_time.count()) > link_rate;
}

struct transfer_rank {
  bool is_upkeep = false;            ///< a repair or a renewal
  std::int64_t deadline = INT64_MAX; ///< the epoch at which the last copy ends
  std::uint32_t copies = 0;          ///< that providers have or are getting
  std::int64_t built_at = 0;         ///< the piece's epoch
  bool needs_file = false;           ///< the CAR is generated or copied when its turn comes
};

/// Repairs and renewals go first, by their deadline. Then the piece with the fewest copies goes, but while new data
/// waits for the disk, the one with the most: only a finished piece can be offloaded. A CAR that takes no room yet goes
/// after those that do.
bool goes_before(const transfer_rank& a, const transfer_rank& b, bool is_disk_short);

/// The copies of one piece.
struct transfer_demand {
  transfer_kind kind = transfer_kind::download;
  std::uint64_t size = 0; ///< of each copy
  std::uint32_t count = 1;
  transfer_rank rank{};
  std::chrono::seconds time_limit = max_download_time; ///< for each copy, once it has started
};

} // namespace weir
