#pragma once
// A Bloom filter with all bits of a thing in one word: one look into memory for each question. Safe to use from
// several threads.
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <memory>

namespace weir {

/// Of `Words` times 8 bytes. Things are given as hashes of which each bit is random.
template <std::size_t Words>
class bloom_filter {
public:
  /// Ten bits each: two of a hundred others look as if they were there. With more things it says less and less.
  static constexpr std::size_t good_for = Words * 64 / 10;

  void insert(std::uint64_t hash) { word_of(hash).fetch_or(bits_of(hash), std::memory_order_relaxed); }
  /// False: it was never inserted.
  bool may_have(std::uint64_t hash) const {
    return (word_of(hash).load(std::memory_order_relaxed) & bits_of(hash)) == bits_of(hash);
  }

private:
  static constexpr int for_bits = 30; ///< of a hash, which name five of a word; the others name the word

  std::atomic_ref<std::uint64_t> word_of(std::uint64_t hash) const {
    return std::atomic_ref<std::uint64_t>{words_[(hash >> for_bits) % Words]};
  }
  static std::uint64_t bits_of(std::uint64_t hash) {
    std::uint64_t bits = 0;
    for (int shift = 0; shift < for_bits; shift += 6)
      bits |= std::uint64_t{1} << (hash >> shift & 63);
    return bits;
  }

  /// Zeros, which the system hands out page by page when they are first used.
  std::unique_ptr<std::uint64_t[], void (*)(void*)> words_{
      static_cast<std::uint64_t*>(std::calloc(Words, sizeof(std::uint64_t))), std::free};
};

} // namespace weir
