#include "adapters/libp2p/bitswap/dag_transfer.hpp"

#include "adapters/libp2p/bitswap/block_hasher.hpp"
#include "adapters/libp2p/bitswap/dag_walker.hpp"
#include "storage/hash/cid_names.hpp"

#include <unordered_map>
#include <utility>

namespace weir::libp2p {

namespace {

/// Blocks that are requested or wait for the sink.
constexpr std::size_t max_open_blocks = 1024;
/// Of one worker job. Small jobs keep the network busy while the sink writes.
constexpr std::size_t max_step_blocks = 256, max_step_bytes = 4 << 20;

} // namespace

struct dag_transfer::walk {
  walk(const fetch_request& request, std::function<status()> hook)
      : walker{request}, before_first_want{std::move(hook)} {}

  bool can_open_more() const {
    return !walker.exhausted() && open.size() < max_open_blocks && open_bytes < fetch_window_bytes();
  }

  status open_next(std::size_t count, std::size_t size, step& out) {
    WEIR_TRY(const auto links, walker.next(count, size));
    for (const auto& link : links) {
      out.wanted.push_back(link.id);
      open_bytes += link.expected_size;
      open.emplace(link.id, link);
    }
    return {};
  }

  status store(const cid& id, bytes_view block) {
    const auto entry = open.extract(id);
    if (!entry) // Two sources have sent it.
      return {};
    open_bytes -= entry.mapped().expected_size;
    has_looked_ahead = false;
    return walker.store(entry.mapped(), block);
  }

  /// A stream may name a block by the other version of its CID.
  std::optional<cid> open_name_of(const cid& id) const {
    for (const auto& name : names_of(id))
      if (open.contains(name))
        return name;
    return std::nullopt;
  }

  /// The next block of a depth-first stream is either open or the walker's next one, even if the window is full.
  status store_offer(const received_block& block, step& out) {
    auto name = open_name_of(block.id);
    if (!name && !has_looked_ahead) {
      const auto before = open.size();
      WEIR_CHECK(open_next(1, SIZE_MAX, out));
      has_looked_ahead = open.size() > before;
      name = open_name_of(block.id);
    }
    if (!name)
      return {};
    out.accepted.push_back(*name);
    out.accepted_bytes += block.data.size();
    return store(*name, block.data);
  }

  result<step> run(const std::vector<queued_block>& blocks, bool may_open) {
    step out;
    const auto before = walker.progress().blocks;
    for (const auto& [block, is_offer] : blocks)
      WEIR_CHECK(is_offer ? store_offer(block, out) : store(block.id, block.data));
    std::erase_if(out.wanted, [this](const cid& id) { return !open.contains(id); });
    if (may_open && can_open_more())
      WEIR_CHECK(open_next(max_open_blocks - open.size(), fetch_window_bytes() - open_bytes, out));
    if (!out.wanted.empty() && before_first_want)
      WEIR_CHECK(std::exchange(before_first_want, nullptr)());
    out.has_progressed = walker.progress().blocks > before;
    return out;
  }

  dag_walker walker;
  std::function<status()> before_first_want;
  std::unordered_map<cid, dag_link> open; ///< wanted and not yet stored
  std::size_t open_bytes = 0;
  bool has_looked_ahead = false; ///< since the last stored block; so unrelated blocks cannot widen the window
};

dag_transfer::dag_transfer(worker_pool& workers, const fetch_request& request, events listener)
    : workers_{workers}, events_{std::move(listener)}, on_progress_{request.on_progress},
      walk_{std::make_shared<walk>(request, std::exchange(events_.before_first_want, nullptr))} {}

void dag_transfer::add(received_block block) {
  queued_bytes_ += block.data.size();
  queue_.push_back({std::move(block)});
}

void dag_transfer::offer(received_block block) {
  add(std::move(block));
  queue_.back().is_offer = true;
}

bool dag_transfer::is_full() const {
  return queued_bytes_ >= fetch_window_bytes() || queue_.size() >= max_open_blocks;
}

void dag_transfer::advance() {
  if (!walk_ || is_stepping_)
    return;
  if (walk_->walker.exhausted() && walk_->open.empty())
    return finish(walk_->walker.progress());
  std::vector<queued_block> blocks;
  for (std::size_t size = 0; !queue_.empty() && blocks.size() < max_step_blocks && size < max_step_bytes;
       queue_.pop_front()) {
    size += queue_.front().block.data.size();
    queued_bytes_ -= queue_.front().block.data.size();
    blocks.push_back(std::move(queue_.front()));
  }
  if (blocks.empty() && !walk_->can_open_more())
    return;
  is_stepping_ = true;
  workers_.submit([weak = weak_from_this(), state = walk_, blocks = std::move(blocks), may_open = !is_full()] {
    return loop::task{[weak, outcome = state->run(blocks, may_open)] {
      if (const auto self = weak.lock())
        self->end_step(outcome);
    }};
  });
}

void dag_transfer::end_step(const result<step>& outcome) {
  is_stepping_ = false;
  if (stop_reason_ || !outcome)
    return finish(stop_reason_ ? *stop_reason_ : outcome.error());
  if (outcome->has_progressed && on_progress_)
    on_progress_(fetch_progress{walk_->walker.progress()});
  if (walk_) // The listener may have stopped the transfer.
    events_.on_step(*outcome);
  advance();
}

void dag_transfer::stop(const error& reason) {
  if (!stop_reason_)
    stop_reason_ = reason;
  if (!is_stepping_)
    finish(*stop_reason_);
}

void dag_transfer::finish(const result<fetch_progress>& outcome) {
  const auto self = shared_from_this();
  if (std::exchange(walk_, nullptr))
    events_.on_end(outcome);
}

} // namespace weir::libp2p
