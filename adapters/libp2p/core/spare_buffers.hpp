#pragma once
// Large message buffers that are kept for the next message, because a new one must be zeroed and often needs new pages.
// Internal and thread-safe. A buffer keeps its size and its old bytes, so its next user must overwrite or cut them.
#include "messages/types/bytes.hpp"

#include <algorithm>
#include <deque>
#include <mutex>

namespace weir::libp2p {

class spare_buffers {
public:
  static constexpr std::size_t min_size = 128 << 10, max_total_size = 16 << 20;

  /// Never destroyed, because a host may outlive static objects.
  static spare_buffers& shared() {
    static auto* const instance = new spare_buffers;
    return *instance;
  }

  /// Returns the newest buffer with room for `size` bytes and at most an eighth more, or else an empty one.
  bytes take(std::size_t size) {
    if (size < min_size)
      return {};
    const std::lock_guard lock{mutex_};
    const auto found = std::ranges::find_if(buffers_, [size](const bytes& spare) {
      return spare.capacity() >= size && spare.capacity() <= size + size / 8;
    });
    if (found == buffers_.end())
      return {};
    auto taken = std::move(*found);
    buffers_.erase(found);
    total_size_ -= taken.capacity();
    return taken;
  }

  void put(bytes used) {
    if (used.capacity() < min_size)
      return;
    const std::lock_guard lock{mutex_};
    total_size_ += used.capacity();
    buffers_.push_front(std::move(used));
    for (; total_size_ > max_total_size; buffers_.pop_back())
      total_size_ -= buffers_.back().capacity();
  }

private:
  std::mutex mutex_;
  std::deque<bytes> buffers_; ///< the newest first
  std::size_t total_size_ = 0;
};

} // namespace weir::libp2p
