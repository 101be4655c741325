#include "storage/hash/sha256_many.hpp"

#include "storage/commp/kernels.hpp"
#include "storage/commp/sha256_constants.hpp"

#include <algorithm>
#include <cstring>
#include <numeric>

namespace weir {

namespace {

constexpr std::size_t hash_block = 64; ///< bytes

/// The last one or two blocks of a message: what is over 64 bytes, the 1 bit,
/// zeros, the length in bits.
struct message_tail {
  std::uint8_t data[2 * hash_block];
  std::size_t blocks = 0;

  void set(bytes_view message) {
    const auto rest = message.last(message.size() % hash_block);
    std::memset(data, 0, sizeof data);
    std::copy(rest.begin(), rest.end(), data);
    data[rest.size()] = 0x80;
    blocks = rest.size() + 1 + sizeof(std::uint64_t) <= hash_block ? 1 : 2;
    const auto bits = static_cast<std::uint64_t>(message.size()) * 8;
    for (std::size_t i = 0; i < sizeof bits; ++i)
      data[hash_block * blocks - 1 - i] = static_cast<std::uint8_t>(bits >> (8 * i));
  }
};

/// Takes messages in a given order, each into the lane that is free first.
class lane_hasher {
public:
  lane_hasher(const commp::kernel& k, std::span<const bytes_view> messages, std::span<sha256_digest> digests)
      : kernel_{k}, messages_{messages}, digests_{digests} {}

  void run(std::span<const std::size_t> order) {
    waiting_ = order;
    for (std::size_t l = 0; l < kernel_.width; ++l)
      take_next(l);
    while (step())
      ;
  }

private:
  struct lane {
    const std::uint8_t* at = nullptr; ///< null: there is nothing left for it
    std::size_t blocks = 0;           ///< from there on, before the tail or of it
    std::size_t message = 0;
    bool in_tail = false;
    message_tail tail;
  };

  /// As many blocks as the lane has that is done first. False when there was none.
  bool step() {
    const lane* busy = nullptr; // the one with the fewest blocks
    for (std::size_t l = 0; l < kernel_.width; ++l)
      if (const auto& one = lanes_[l]; one.at != nullptr && (busy == nullptr || one.blocks < busy->blocks))
        busy = &one;
    if (busy == nullptr)
      return false;
    const auto blocks = busy->blocks;
    const std::uint8_t* from[commp::lanes];
    for (std::size_t l = 0; l < kernel_.width; ++l) // an idle one reads what another does
      from[l] = lanes_[l].at != nullptr ? lanes_[l].at : busy->at;
    kernel_.sha256_blocks(from, blocks, state_);
    for (std::size_t l = 0; l < kernel_.width; ++l)
      if (auto& one = lanes_[l]; one.at != nullptr) {
        one.at += blocks * hash_block;
        one.blocks -= blocks;
        if (one.blocks == 0)
          one.in_tail ? finish(l) : enter_tail(one);
      }
    return true;
  }

  void take_next(std::size_t l) {
    auto& one = lanes_[l];
    one.at = nullptr;
    if (waiting_.empty())
      return;
    one.message = waiting_.front();
    waiting_ = waiting_.subspan(1);
    const auto message = messages_[one.message];
    one.tail.set(message);
    one.at = message.data();
    one.blocks = message.size() / hash_block;
    one.in_tail = false;
    if (one.blocks == 0)
      enter_tail(one);
    for (std::size_t i = 0; i < 8; ++i)
      state_[kernel_.width * i + l] = commp::initial_state[i];
  }

  static void enter_tail(lane& one) {
    one.in_tail = true;
    one.at = one.tail.data;
    one.blocks = one.tail.blocks;
  }

  void finish(std::size_t l) {
    auto* out = digests_[lanes_[l].message].data();
    for (std::size_t i = 0; i < 8; ++i)
      for (int shift = 24; shift >= 0; shift -= 8)
        *out++ = static_cast<std::uint8_t>(state_[kernel_.width * i + l] >> shift);
    take_next(l);
  }

  const commp::kernel& kernel_;
  std::span<const bytes_view> messages_;
  std::span<sha256_digest> digests_;
  std::span<const std::size_t> waiting_;
  lane lanes_[commp::lanes];
  alignas(hash_block) std::uint32_t state_[8 * commp::lanes];
};

/// The longest first: else one that begins last would keep a single lane busy.
std::vector<std::size_t> longest_first(std::span<const bytes_view> messages) {
  std::vector<std::size_t> order(messages.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t i) { return messages[i].size(); });
  return order;
}

/// How many of the longest are better hashed one by one. All times are in
/// blocks by OpenSSL; the lanes take as long as the longest message, or as all
/// of them shared out.
std::size_t best_alone(const commp::kernel& k, std::span<const bytes_view> messages,
                       std::span<const std::size_t> order) {
  auto blocks_of = [&](std::size_t i) { return messages[order[i]].size() / hash_block + 1; };
  std::size_t alone = order.size(), before = 0, behind = 0;
  for (std::size_t i = 0; i < order.size(); ++i)
    before += blocks_of(i);
  for (std::size_t best = before, i = order.size(); i-- > 0;) {
    before -= blocks_of(i);
    behind += blocks_of(i);
    const auto time = before + k.worthwhile_lanes * std::max(blocks_of(i), (behind + k.width - 1) / k.width);
    if (time < best) {
      best = time;
      alone = i;
    }
  }
  return alone;
}

} // namespace

void sha2_256_by(const commp::kernel& kernel, std::span<const bytes_view> messages, std::span<sha256_digest> digests) {
  lane_hasher{kernel, messages, digests}.run(longest_first(messages));
}

void sha2_256_many(std::span<const bytes_view> messages, std::span<sha256_digest> digests) {
  const auto order = longest_first(messages);
  std::span rest{order};
  // Too few messages for the widest kernel may still fill the four streams of the SHA unit.
  for (const auto* kernel : {&commp::best_kernel(), commp::sha_unit()}) {
    const auto alone = kernel != nullptr ? best_alone(*kernel, messages, rest) : rest.size();
    if (alone < rest.size())
      lane_hasher{*kernel, messages, digests}.run(rest.subspan(alone));
    rest = rest.first(alone);
  }
  for (const auto i : rest)
    digests[i] = sha2_256(messages[i]);
}

} // namespace weir
