#pragma once
// Plain pieces for storage that charges for the bytes sent. Each is one CAR, with no alignment and no index.
#include "actors/model/pieces/plan.hpp"

namespace weir {

/// Contents share a CAR up to this size. A proof hashes the whole CAR, and a read without an index scans it.
inline constexpr std::uint64_t max_shared_car = 256 << 20;

/// Joins segments that have one root each. A part of a split content stays alone, because it cannot be repacked. Blocks
/// that two contents share are written twice, so that the blocks of each lie between two spacers.
std::vector<planned_piece> fill_dense_pieces(std::vector<planned_segment> segments, const piece_options& options);

} // namespace weir
