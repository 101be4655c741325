#pragma once
// How many bytes of a piece its split contents need. No record says that, so it is measured from their inner nodes,
// and kept in a local table.
#include "actors/store/pieces/part_locator.hpp"

#include <set>

namespace weir::warm {

/// A piece whose split contents have changed is measured again at most this often, because that reads from providers.
inline constexpr epoch_delta part_measure_interval = 7 * epochs_per_day;
/// The most pieces in one measurement. It keeps the offsets of their live blocks in memory.
inline constexpr std::size_t max_measured_pieces = 256;

struct part_size {
  std::uint64_t bytes = 0;  ///< plain, each block once
  bool is_outdated = false; ///< the contents have changed since, or could not be read
};

/// The last measurement. Nothing if a new one is due.
result<std::optional<part_size>> find_part_size(const domain& env, const cid& piece_id,
                                                const std::set<content_id>& contents);
/// Reads each content once, in however many of the pieces it lies. A piece with an unreadable one counts as full.
task<nothing> measure_parts(service& owner, part_locator& locator, std::set<cid> pieces);
status forget_part_size(const domain& env, const cid& piece_id);

} // namespace weir::warm
