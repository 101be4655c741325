#pragma once
// A stream of random numbers that is the same with every compiler and library, which the distributions of <random> are
// not. The generator is SplitMix64.
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <iterator>
#include <span>

namespace weir::sim {

class dice {
public:
  constexpr explicit dice(std::uint64_t seed = 0) : state_{seed} {}

  constexpr std::uint64_t next() {
    auto mixed = state_ += 0x9e37'79b9'7f4a'7c15;
    mixed = (mixed ^ (mixed >> 30)) * 0xbf58'476d'1ce4'e5b9;
    mixed = (mixed ^ (mixed >> 27)) * 0x94d0'49bb'1331'11eb;
    return mixed ^ (mixed >> 31);
  }
  /// An independent stream, so that the draws of one part of the simulation do not shift those of another.
  dice split() { return dice{next()}; }

  std::uint64_t below(std::uint64_t limit) { return next() % limit; }
  /// Includes both ends.
  std::int64_t between(std::int64_t low, std::int64_t high) {
    return low + static_cast<std::int64_t>(below(static_cast<std::uint64_t>(high - low) + 1));
  }
  bool one_in(std::uint64_t count) { return below(count) == 0; }

  /// The range must not be empty.
  template <class Range>
  auto pick(const Range& items) {
    return *std::next(std::begin(items), static_cast<std::ptrdiff_t>(below(std::size(items))));
  }
  template <class T>
  T pick(std::initializer_list<T> items) {
    return pick(std::span{items});
  }

  void fill(void* into, std::size_t size) {
    for (std::size_t at = 0; at < size; at += sizeof state_) {
      const auto word = next();
      std::memcpy(static_cast<char*>(into) + at, &word, size - at < sizeof word ? size - at : sizeof word);
    }
  }

private:
  std::uint64_t state_;
};

} // namespace weir::sim
