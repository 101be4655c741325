#include "adapters/libp2p/bitswap/block_hasher.hpp"

#include "storage/commp/kernel.hpp"

#include <algorithm>
#include <utility>

namespace weir::libp2p {

namespace {

/// A smaller message does not wait: it costs little, and may have the links to the next blocks.
constexpr std::size_t min_delayed_bytes = 128 << 10;
constexpr loop::milliseconds max_hash_delay{10}; ///< after the last message

} // namespace

std::size_t fetch_window_bytes() {
  constexpr std::size_t usual_block_size = 1 << 20;
  return std::max<std::size_t>(16, 2 * commp::best_kernel().width) * usual_block_size;
}

void block_hasher::add(std::span<const bitswap_wire::block> blocks, bool more_expected, hashed_handler done) {
  std::size_t size = 0;
  for (const auto& block : blocks) {
    open_.blocks.push_back(block);
    size += block.data.size();
  }
  open_.size += size;
  open_.messages.emplace_back(blocks.size(), std::move(done));
  if (!more_expected || size < min_delayed_bytes || open_.size >= fetch_window_bytes() / 2
      || open_.blocks.size() >= commp::best_kernel().width)
    return submit();
  if (!timer_)
    timer_.emplace(loop_);
  timer_->start(max_hash_delay, [this] { submit(); });
}

void block_hasher::submit() {
  if (timer_)
    timer_->stop();
  workers_.submit([full = std::exchange(open_, {})]() mutable -> loop::task {
    auto ids = bitswap_wire::compute_cids(full.blocks);
    return [hashed = std::move(full), ids = std::move(ids)] {
      std::size_t first = 0;
      for (const auto& [count, done] : hashed.messages) {
        done(std::span{hashed.blocks}.subspan(first, count), std::span{ids}.subspan(first, count));
        first += count;
      }
    };
  });
}

} // namespace weir::libp2p
