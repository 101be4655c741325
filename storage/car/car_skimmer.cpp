#include "storage/car/car_skimmer.hpp"

#include "messages/types/varint.hpp"

namespace weir {

result<std::vector<car_skimmer::block_range>> car_skimmer::feed(bytes_view data) {
  const auto start = next_;
  const auto malformed = [this] {
    return fail(errc::malformed, "The CAR has an invalid frame at this offset.", std::to_string(next_));
  };
  if (data.size() != length())
    return malformed();
  const auto data_end = start + data.size();
  std::vector<block_range> found;
  // A frame's length and CID fit into `min_window`. A frame that begins closer to the range's end is left to the next.
  while (next_ < data_end && (data_end == end_ || data_end - next_ >= min_window)) {
    auto rest = data.subspan(next_ - start);
    const auto size = take_varint(rest);
    const auto body = data_end - rest.size();
    if (!size || *size > end_ - body)
      return malformed();
    if (*size == 0) {
      next_ = end_;
      break;
    }
    if (past_header_) {
      auto id = cid::take(rest);
      const auto offset = data_end - rest.size();
      if (!id || offset > body + *size)
        return malformed();
      found.push_back({*std::move(id), offset, body + *size - offset});
    }
    past_header_ = true;
    window_ = *size < max_window / 2 ? max_window : min_window;
    next_ = body + *size;
  }
  return found;
}

} // namespace weir
