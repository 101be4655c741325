#pragma once
// Remembers which blocks this process has checked, in a table of fixed size:
// a newer block takes the place of an older one, which is then checked again.
// Eight share a line of it, so that this happens when it is full, not before.
// A check holds for one minute at most, because a disk can fail while the process runs.
// Safe to use from several threads.
#include "messages/types/cid.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>

namespace weir {

class verified_set {
public:
  /// 8 bytes each, rounded up to a power of two.
  using clock_function = std::function<std::chrono::steady_clock::time_point()>;
  explicit verified_set(std::size_t capacity, clock_function now = std::chrono::steady_clock::now);

  /// `place` tells copies of one block apart: each is checked. 0 is the loose one.
  bool contains(const cid& id, std::uint64_t place = 0) const;
  void insert(const cid& id, std::uint64_t place = 0);
  void erase(bytes_view multihash, std::uint64_t place = 0);

private:
  static constexpr std::size_t in_line = 8;
  struct alignas(64) line {
    std::atomic<std::uint64_t> prints[in_line];
  };
  struct mark {
    std::size_t line;
    std::uint64_t print; ///< never 0
  };
  mark mark_of(bytes_view multihash, std::uint64_t place) const;

  std::size_t size_; ///< lines
  std::unique_ptr<line[]> lines_;
  clock_function now_;
  std::chrono::steady_clock::time_point created_;
};

} // namespace weir
