#pragma once
// Keeps the first bytes of ranges that were cut off, so that a request after an outage continues where they stopped.
// Bytes serve only the provider that sent them, because that provider is blamed if they are wrong. For one thread.
#include "messages/actors/fetch.hpp"

#include <algorithm>
#include <chrono>
#include <list>

namespace weir::retrieval {

class partial_ranges {
public:
  static constexpr std::size_t max_bytes = 64 << 20, max_ranges = 256;
  static constexpr std::chrono::minutes lifetime{10};

  /// Drops the oldest ones beyond the limits.
  void keep(const fetch_range& range, bytes received, std::chrono::milliseconds now) {
    if (received.empty())
      return;
    received.shrink_to_fit();
    kept_.push_front({range.from.provider, range.piece, range.offset, std::move(received), now});
    std::size_t size = 0, count = 0;
    kept_.remove_if([&](const part& p) { return (size += p.data.size()) > max_bytes || ++count > max_ranges; });
  }

  /// Removes and returns the first bytes of the range. They are never all of it, so the provider must still answer.
  bytes take(const fetch_range& range, std::chrono::milliseconds now) {
    kept_.remove_if([now](const part& p) { return now - p.time > lifetime; });
    const auto found = std::ranges::find_if(kept_, [&](const part& p) {
      const auto end = p.offset + p.data.size();
      return p.provider == range.from.provider && p.piece == range.piece && p.offset <= range.offset
             && range.offset < end && end < range.offset + range.length;
    });
    if (found == kept_.end())
      return {};
    auto first = to_bytes(bytes_view{found->data}.subspan(range.offset - found->offset));
    kept_.erase(found);
    return first;
  }

private:
  struct part {
    address provider;
    cid piece;
    std::uint64_t offset = 0;
    bytes data;
    std::chrono::milliseconds time{};
  };

  std::list<part> kept_; ///< newest first
};

} // namespace weir::retrieval
