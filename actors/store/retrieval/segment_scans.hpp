#pragma once
// Block offsets in pieces that the block index lacks, as after a restore or an import of the records. They are rebuilt
// on demand by skimming a provider's copy of the segment. Nothing proves that a provider's offsets are right, so they
// are used with that provider only and never enter the block index. For one thread.
#include "actors/store/piece_reader/piece_reader.hpp"
#include "storage/car/car_skimmer.hpp"

#include <list>
#include <unordered_map>

namespace weir {

struct segment_scan {
  placement segment;
  provider_endpoint source;
  car_skimmer cursor;
  std::unordered_map<std::string, std::pair<std::uint64_t, std::uint32_t>> blocks{}; ///< offset and length by multihash

  std::optional<block_place> place_of(const cid& block) const;
  /// Takes the bytes that the cursor wants. errc::malformed.
  status feed(bytes_view data);
};
using scan_ptr = std::shared_ptr<segment_scan>;

/// Keeps the most recently used scans.
class segment_scans {
public:
  static constexpr std::size_t max_scans = 64, max_blocks = 1'000'000;

  /// Returns a scan that has found the block at a provider that is not in `avoid`, or null.
  scan_ptr find(const cid& block, const std::set<address>& avoid) const;
  /// Returns the scan of the segment, or starts one. Null if no provider outside `avoid` has the piece.
  scan_ptr open(const provider_traffic& traffic, const placement& segment, const std::set<address>& avoid);
  void erase(const scan_ptr& scan) { scans_.remove(scan); }
  std::vector<placement> unfinished() const;

private:
  std::list<scan_ptr> scans_; ///< most recently used first
};

/// Returns the segments of the contents with this root whose pieces are not in the block index.
result<std::vector<placement>> unindexed_segments(const records::reader& state, const block_index& index,
                                                  const cid& root);

} // namespace weir
