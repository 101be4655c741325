#pragma once
// What segments take as a piece, and when they take less as two. A piece has
// the size of a power of two, so a little over one of them takes the next one:
// 2.3 GiB can be stored, and paid for, as 8. Pure arithmetic.
#include "actors/model/pieces/plan.hpp"

namespace weir {

/// Segments that are to be one piece.
class piece_room {
public:
  explicit piece_room(const piece_options& options) : options_{options} {}

  void add(const planned_segment& s);
  /// With one more.
  bool would_fit(const planned_segment& more, std::uint64_t most) const;
  /// Of the piece, padded bytes.
  std::uint64_t size() const { return size_for(padded_, count_); }
  /// Of a piece of `count` other segments with `padded` bytes in all.
  std::uint64_t size_for(std::uint64_t padded, std::size_t count) const;

private:
  piece_options options_;
  std::uint64_t padded_ = 0; ///< of all segments
  std::size_t count_ = 0;
};

/// What a piece more has to spare each provider, in padded bytes: it is also a deal more with each of them, to make, to
/// pay for and to watch.
inline constexpr std::uint64_t worth_a_piece = 1ull << 30;

/// The piece, or several that take less in all.
std::vector<planned_piece> divide(planned_piece whole, const piece_options& options);

} // namespace weir
