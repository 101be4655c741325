#pragma once
// The draining rule, for block reuse and for stretches: which earlier pieces a new version leaves although they have
// some of its blocks, so that their rent can end. Pure functions.
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace weir::draining {

/// The most earlier pieces of one version. Its line in the name list has them all.
inline constexpr std::size_t max_pieces = 2048;
inline constexpr std::size_t max_small_shares = 64;

constexpr bool is_little_of(std::uint64_t bytes, std::uint64_t whole) {
  return bytes * 8 < whole;
}

/// What one earlier piece has of a file.
struct share {
  std::uint64_t bytes = 0;
  std::uint64_t taken = 0;  ///< by all files that are stored together
  std::uint64_t length = 0; ///< of the piece's CAR
};

/// Whether no number of other shares makes this one drain. `full_piece` is the size of a new, full piece.
constexpr bool always_stays(const share& s, std::uint64_t full_piece) {
  return !is_little_of(s.taken, s.length) && !is_little_of(s.bytes, full_piece);
}

/// For each share of one file, whether its blocks are stored again. They are if little of the piece is taken. If more
/// than `max_small_shares` others are little of a full piece, so are the smallest of them, until half as many are left
/// or they fill a piece.
std::vector<bool> choose(std::span<const share> shares, std::uint64_t full_piece);

} // namespace weir::draining
