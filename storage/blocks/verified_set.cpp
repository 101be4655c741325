#include "storage/blocks/verified_set.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

namespace weir {

verified_set::verified_set(std::size_t capacity, clock_function now)
    : size_{std::bit_ceil(std::max(capacity, in_line)) / in_line}, lines_{new line[size_]()}, now_{std::move(now)},
      created_{now_()} {}

verified_set::mark verified_set::mark_of(bytes_view multihash, std::uint64_t place) const {
  // The end of a digest is as random as can be; short multihashes are mixed.
  std::uint64_t words[2];
  if (multihash.size() < 32) {
    words[0] = std::hash<std::string_view>{}(as_text(multihash));
    words[1] = words[0] * 0x9e3779b97f4a7c15;
  } else {
    std::memcpy(words, multihash.data() + multihash.size() - sizeof words, sizeof words);
  }
  const auto minute = static_cast<std::uint64_t>((now_() - created_) / std::chrono::minutes{1});
  return {words[0] & (size_ - 1), (words[1] ^ place * 0x9e3779b97f4a7c15 ^ minute * 0xc2b2ae3d27d4eb4e) | 1};
}

bool verified_set::contains(const cid& id, std::uint64_t place) const {
  const auto [at, print] = mark_of(id.multihash(), place);
  return std::ranges::any_of(lines_[at].prints,
                             [print = print](auto& p) { return p.load(std::memory_order_relaxed) == print; });
}

/// Two threads may put the same print twice: that does no harm.
void verified_set::insert(const cid& id, std::uint64_t place) {
  const auto [at, print] = mark_of(id.multihash(), place);
  auto* into = &lines_[at].prints[print >> 32 & (in_line - 1)];
  for (auto& p : lines_[at].prints) {
    const auto there = p.load(std::memory_order_relaxed);
    if (there == print)
      return;
    if (there == 0)
      into = &p;
  }
  into->store(print, std::memory_order_relaxed);
}

void verified_set::erase(bytes_view multihash, std::uint64_t place) {
  const auto [at, print] = mark_of(multihash, place);
  for (auto& p : lines_[at].prints) {
    auto there = print;
    p.compare_exchange_strong(there, 0, std::memory_order_relaxed);
  }
}

} // namespace weir
