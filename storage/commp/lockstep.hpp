#pragma once
// Subtrees in lockstep, one for each 32-bit lane of a vector. A block of every
// lane is loaded and transposed, so that word i of all lanes is one vector;
// there fr32 padding is a few shifts, and the inputs of every node above are
// already transposed, so inner levels need no shuffles at all.
//
// `Unit` has the vectors and their operations (kernel_avx512.cpp, kernel_avx2.cpp);
// each is compiled for its own processors.
#include "storage/commp/kernels.hpp"
#include "storage/commp/sha256_constants.hpp"

#include <immintrin.h>

namespace weir::commp {

namespace {

#define WEIR_INLINE inline __attribute__((always_inline))
// Code that several callers share: nodes of two kinds would not fit into the
// first-level cache of instructions.
#define WEIR_SHARED __attribute__((noinline))

template <class Unit>
struct lockstep {
  using vector = typename Unit::vector;
  static constexpr std::size_t width = sizeof(vector) / 4;
  /// What each lane reads.
  using sources = const std::uint8_t* [width];

  /// Eight words of state or digest of every lane.
  struct digest {
    vector word[8];
  };

  static WEIR_INLINE vector sum(vector a, vector b) { return Unit::add(a, b); }

  /// One round; the caller rotates the names instead of the values.
  static WEIR_INLINE void round(vector a, vector b, vector c, vector& d, vector e, vector f, vector g, vector& h,
                                vector word) {
    auto sigma1 = Unit::xor3(Unit::template rotate<6>(e), Unit::template rotate<11>(e), Unit::template rotate<25>(e));
    auto sigma0 = Unit::xor3(Unit::template rotate<2>(a), Unit::template rotate<13>(a), Unit::template rotate<22>(a));
    auto t = sum(sum(h, word), sum(Unit::choose(e, f, g), sigma1));
    d = sum(d, t);
    h = sum(t, sum(Unit::majority(a, b, c), sigma0));
  }

  template <class Word>
  static WEIR_INLINE void eight_rounds(vector* v, Word word, int t) {
    round(v[0], v[1], v[2], v[3], v[4], v[5], v[6], v[7], word(t));
    round(v[7], v[0], v[1], v[2], v[3], v[4], v[5], v[6], word(t + 1));
    round(v[6], v[7], v[0], v[1], v[2], v[3], v[4], v[5], word(t + 2));
    round(v[5], v[6], v[7], v[0], v[1], v[2], v[3], v[4], word(t + 3));
    round(v[4], v[5], v[6], v[7], v[0], v[1], v[2], v[3], word(t + 4));
    round(v[3], v[4], v[5], v[6], v[7], v[0], v[1], v[2], word(t + 5));
    round(v[2], v[3], v[4], v[5], v[6], v[7], v[0], v[1], word(t + 6));
    round(v[1], v[2], v[3], v[4], v[5], v[6], v[7], v[0], word(t + 7));
  }

  /// The schedule's word 16 after `t`, in the place of that one.
  static WEIR_INLINE vector next_word(vector* w, int t) {
    auto a = w[(t + 1) & 15], b = w[(t + 14) & 15];
    auto sigma0 = Unit::xor3(Unit::template rotate<7>(a), Unit::template rotate<18>(a), Unit::template right<3>(a));
    auto sigma1 = Unit::xor3(Unit::template rotate<17>(b), Unit::template rotate<19>(b), Unit::template right<10>(b));
    return w[t] = sum(sum(w[t], w[(t + 9) & 15]), sum(sigma0, sigma1));
  }

  /// A block of data; uses up `w`.
  static WEIR_INLINE void block(digest& s, vector* w) {
    auto v = s;
    const auto* constants = round_constants.at;
    auto given = [&](int t) { return sum(w[t], Unit::same(constants[t])); };
    auto scheduled = [&](int t) { return sum(next_word(w, t), Unit::same(constants[t])); };
    eight_rounds(v.word, given, 0);
    eight_rounds(v.word, given, 8);
#pragma GCC unroll 1
    for (int i = 0; i < 3; ++i) {
      constants += 16;
      eight_rounds(v.word, scheduled, 0);
      eight_rounds(v.word, scheduled, 8);
    }
    for (int i = 0; i < 8; ++i)
      s.word[i] = sum(s.word[i], v.word[i]);
  }

  static WEIR_INLINE void padding_block(digest& s) {
    auto v = s;
    auto constant = [](int t) { return Unit::same(padding_round_words.at[t]); };
#pragma GCC unroll 1
    for (int t = 0; t < 64; t += 8)
      eight_rounds(v.word, constant, t);
    for (int i = 0; i < 8; ++i)
      s.word[i] = sum(s.word[i], v.word[i]);
  }

  static WEIR_INLINE void start(digest& s) {
    for (int i = 0; i < 8; ++i)
      s.word[i] = Unit::same(initial_state[i]);
  }

  /// A node of every lane. Its last byte is the lowest of word 7, which is
  /// big-endian here.
  static WEIR_SHARED void node(const vector* words, digest& out) {
    vector w[16];
    for (int i = 0; i < 16; ++i)
      w[i] = words[i];
    digest s;
    start(s);
    block(s, w);
    padding_block(s);
    s.word[7] &= Unit::same(0xffffff3f);
    out = s;
  }

  /// The 32 bits that begin `Shift` bits after the start of `low`.
  template <int Shift>
  static WEIR_INLINE vector across(vector low, vector high) {
    return Unit::template right<Shift>(low) | Unit::template left<32 - Shift>(high);
  }

  /// Half of a quad, 64 bytes. It fetches the same of the next chunk: that
  /// hides the latency of memory.
  static WEIR_INLINE void load_half(const sources& quad, std::size_t at, vector* w) {
    Unit::load(quad, at, w);
    for (const auto* from : quad)
      _mm_prefetch(reinterpret_cast<const char*>(from + at + chunk_size), _MM_HINT_T1);
  }

  static WEIR_INLINE void leaf_node(vector* w, digest& out) {
    w[7] &= Unit::same(0x3fffffff);
    w[15] &= Unit::same(0x3fffffff);
    for (int i = 0; i < 16; ++i)
      w[i] = Unit::swap_bytes(w[i]);
    node(w, out);
  }

  /// Of leaf 0, which is where it has to be, and leaf 1, which begins at bit
  /// 254: word 7, bit 30.
  static WEIR_SHARED void first_node(const sources& quad, std::size_t at, digest& out) {
    vector w[16];
    load_half(quad, at, w);
    for (int i = 15; i >= 8; --i)
      w[i] = across<30>(w[i - 1], w[i]);
    leaf_node(w, out);
  }

  /// Loaded from byte 63 = bit 504, so that it ends with the quad: nothing
  /// beyond may be touched. Leaf 2 begins at bit 508: word 0, bit 4; leaf 3 at
  /// bit 762: word 8, bit 2.
  static WEIR_SHARED void second_node(const sources& quad, std::size_t at, digest& out) {
    vector w[16];
    load_half(quad, at + 63, w);
    for (int i = 0; i < 8; ++i)
      w[i] = across<4>(w[i], w[i + 1]);
    for (int i = 8; i < 15; ++i)
      w[i] = across<2>(w[i], w[i + 1]);
    w[15] = Unit::template right<2>(w[15]);
    leaf_node(w, out);
  }

  static void inner_node(const digest& left, const digest& right, digest& out) {
    vector w[16];
    for (int i = 0; i < 8; ++i) {
      w[i] = left.word[i];
      w[8 + i] = right.word[i];
    }
    node(w, out);
  }

  static void store_digests(const digest& d, std::uint8_t* out, std::size_t count) {
    std::uint32_t words[8][width];
    std::memcpy(words, d.word, sizeof words);
    for (std::size_t l = 0; l < count; ++l)
      for (int i = 0; i < 8; ++i) {
        auto x = __builtin_bswap32(words[i][l]);
        std::memcpy(out + node_size * l + 4 * i, &x, 4);
      }
  }

  /// The last lanes may have nothing of their own to do.
  template <class Source>
  static WEIR_INLINE void fill(sources& lane, std::size_t count, Source source) {
    for (std::size_t l = 0; l < width; ++l)
      lane[l] = source(l < count ? l : count - 1);
  }

  static WEIR_SHARED void some_nodes(const std::uint8_t* in, std::uint8_t* out, std::size_t count) {
    sources lane;
    fill(lane, count, [&](std::size_t l) { return in + 2 * node_size * l; });
    vector w[16];
    Unit::load(lane, 0, w);
    for (auto& word : w)
      word = Unit::swap_bytes(word);
    digest d;
    node(w, d);
    store_digests(d, out, count);
  }

  /// Fewer than there are lanes are left to the SHA unit. Without one, two are
  /// faster in lanes than in plain C++; a single one is a third slower by AVX2,
  /// but a chunk has only one such level.
  static void hash_nodes(const std::uint8_t* in, std::uint8_t* out, std::size_t nodes) {
    const auto* unit = sha_unit();
    std::size_t i = 0;
    for (; i + width <= nodes || (i < nodes && unit == nullptr); i += width)
      some_nodes(in + 2 * node_size * i, out + node_size * i, nodes - i < width ? nodes - i : width);
    _mm256_zeroupper();
    if (i < nodes)
      unit->hash_nodes(in + 2 * node_size * i, out + node_size * i, nodes - i);
  }

  static void hash_chunk(const std::uint8_t* payload, std::uint8_t* root) {
    constexpr std::size_t lane_quads = chunk_quads / width;
    sources lane;
    fill(lane, width, [&](std::size_t l) { return payload + l * lane_quads * quad_size; });
    digest stack[16]; // a binary counter: at most one subtree of each height
    int top = 0;
    for (std::size_t q = 0; q < lane_quads; ++q) {
      first_node(lane, q * quad_size, stack[top]);
      second_node(lane, q * quad_size, stack[top + 1]);
      top += 2;
      for (std::size_t carry = 2 * q + 1; (carry & 1) != 0 && top >= 2; carry >>= 1, --top)
        inner_node(stack[top - 2], stack[top - 1], stack[top - 2]);
    }
    std::uint8_t roots[width * node_size];
    store_digests(stack[0], roots, width);
    for (std::size_t nodes = width / 2; nodes >= 1; nodes /= 2)
      hash_nodes(roots, roots, nodes);
    std::memcpy(root, roots, node_size);
  }

  static WEIR_SHARED void message_block(const sources& lane, std::size_t at, digest& s) {
    vector w[16];
    Unit::load(lane, at, w);
    for (const auto* from : lane) // The processor's own prefetcher does not keep up with so many streams.
      _mm_prefetch(reinterpret_cast<const char*>(from) + at + 256, _MM_HINT_T1);
    for (auto& word : w)
      word = Unit::swap_bytes(word);
    block(s, w);
  }

  static void sha256_blocks(const std::uint8_t* const* messages, std::size_t blocks, std::uint32_t* state) {
    sources lane;
    fill(lane, width, [&](std::size_t l) { return messages[l]; });
    digest s;
    std::memcpy(s.word, state, sizeof s.word);
    for (std::size_t i = 0; i < blocks; ++i)
      message_block(lane, 64 * i, s);
    std::memcpy(state, s.word, sizeof s.word);
    _mm256_zeroupper();
  }
};

} // namespace

} // namespace weir::commp
