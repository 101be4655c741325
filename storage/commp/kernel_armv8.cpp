// The kernel for the SHA-256 instructions of the ARMv8 cryptographic extension. It interleaves two nodes, because
// each round depends on the result of the previous one.
#include "storage/commp/kernels.hpp"
#include "storage/commp/sha256_constants.hpp"

#if defined(__aarch64__)
#include <arm_neon.h>

namespace weir::commp {

namespace {

constexpr std::size_t block_size = 64;

struct hash_state {
  uint32x4_t abcd{initial_state[0], initial_state[1], initial_state[2], initial_state[3]};
  uint32x4_t efgh{initial_state[4], initial_state[5], initial_state[6], initial_state[7]};

  /// `words` are four words of the schedule plus their round constants.
  void four_rounds(uint32x4_t words) {
    const auto before = abcd;
    abcd = vsha256hq_u32(abcd, efgh, words);
    efgh = vsha256h2q_u32(efgh, before, words);
  }

  void add(const hash_state& other) {
    abcd = vaddq_u32(abcd, other.abcd);
    efgh = vaddq_u32(efgh, other.efgh);
  }
};

uint32x4_t load_big_endian(const std::uint8_t* from) {
  return vreinterpretq_u32_u8(vrev32q_u8(vld1q_u8(from)));
}

void store_big_endian(std::uint8_t* to, uint32x4_t words) {
  vst1q_u8(to, vrev32q_u8(vreinterpretq_u8_u32(words)));
}

/// Hashes each of N consecutive blocks into its own state.
template <std::size_t N>
void compress(hash_state* states, const std::uint8_t* blocks) {
  hash_state working[N];
  uint32x4_t schedules[N][4];
  for (std::size_t n = 0; n < N; ++n) {
    working[n] = states[n];
    for (std::size_t i = 0; i < 4; ++i)
      schedules[n][i] = load_big_endian(blocks + block_size * n + 16 * i);
  }
#pragma GCC unroll 16
  for (std::size_t i = 0; i < 16; ++i)
    for (std::size_t n = 0; n < N; ++n) {
      auto& w = schedules[n];
      working[n].four_rounds(vaddq_u32(w[i % 4], vld1q_u32(round_constants.at + 4 * i)));
      if (i < 12)
        w[i % 4] = vsha256su1q_u32(vsha256su0q_u32(w[i % 4], w[(i + 1) % 4]), w[(i + 2) % 4], w[(i + 3) % 4]);
    }
  for (std::size_t n = 0; n < N; ++n)
    states[n].add(working[n]);
}

/// Reads all input before it writes, so `in` and `out` may overlap.
template <std::size_t N>
void hash_interleaved(const std::uint8_t* in, std::uint8_t* out) {
  hash_state states[N], padded[N];
  compress<N>(states, in);
  for (std::size_t n = 0; n < N; ++n)
    padded[n] = states[n];
#pragma GCC unroll 16
  for (std::size_t i = 0; i < 16; ++i)
    for (auto& state : padded)
      state.four_rounds(vld1q_u32(padding_round_words.at + 4 * i));
  for (std::size_t n = 0; n < N; ++n) {
    auto* node = out + node_size * n;
    states[n].add(padded[n]);
    store_big_endian(node, states[n].abcd);
    store_big_endian(node + 16, states[n].efgh);
    node[node_size - 1] &= 0x3f;
  }
}

void hash_nodes(const std::uint8_t* in, std::uint8_t* out, std::size_t nodes) {
  std::size_t i = 0;
  for (; i + 2 <= nodes; i += 2)
    hash_interleaved<2>(in + block_size * i, out + node_size * i);
  if (i < nodes)
    hash_interleaved<1>(in + block_size * i, out + node_size * i);
}

void hash_quads(const std::uint8_t* payload, std::uint8_t* out, std::size_t quads) {
  for (std::size_t q = 0; q < quads; ++q) {
    std::uint8_t leaves[4 * node_size];
    fr32_pad(payload + q * quad_size, leaves);
    hash_interleaved<2>(leaves, out + 2 * q * node_size);
  }
}

void hash_chunk(const std::uint8_t* payload, std::uint8_t* root) {
  hash_chunk_by_levels(payload, root, hash_quads, hash_nodes);
}

void sha256_blocks(const std::uint8_t* const* messages, std::size_t blocks, std::uint32_t* words) {
  hash_state state{vld1q_u32(words), vld1q_u32(words + 4)};
  for (std::size_t i = 0; i < blocks; ++i)
    compress<1>(&state, messages[0] + block_size * i);
  vst1q_u32(words, state.abcd);
  vst1q_u32(words + 4, state.efgh);
}

} // namespace

// Whole messages are left to OpenSSL, which uses the same instructions.
const kernel armv8_kernel{"armv8", hash_nodes, hash_chunk, sha256_blocks, 1, lanes + 1};

} // namespace weir::commp
#endif
