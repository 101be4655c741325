#pragma once
// What is packed anew although the deals of its piece run: they keep it, and
// count for its owner, until the release gate ends its claim. As long its
// place in the old piece is a placement, too, under a part number that no
// content has. Pure functions of a reader.
//
//   waits for packing   only the old place
//   packed anew         both
#include "storage/records/reader.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace weir {

inline constexpr std::uint32_t old_part = 0xffff'ffff;

struct content_places {
  std::vector<placement> parts; ///< where it is packed
  std::optional<placement> old; ///< where it was, until its new piece is as safe

  /// Where its bytes can be read: in its parts, or still in the old piece.
  std::vector<placement> readable() const;
};
result<content_places> places_of(const records::reader& state, const content_id& id);

/// It goes into the next piece of a bucket: it is in none, or is to leave the one that it is in.
result<bool> awaits_packing(const records::reader& state, const content& c);

/// Contents of buckets that are not packed yet, and of none: quicker than to look
/// at all there are. Some may be in pieces nevertheless. The first error of `visit` is returned.
status each_waiting(const records::reader& state, const std::function<status(const content&)>& visit);

} // namespace weir
