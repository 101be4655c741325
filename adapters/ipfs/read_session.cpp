// The fetches of one read. A block that is needed now gets an ordinary fetch, which starts with the known sources.
// Blocks that are needed soon are fetched in batches from those peers alone, without a thread, into a bounded buffer.
#include "adapters/ipfs/network_fetcher.hpp"
#include "storage/blocks/memory_blocks.hpp"

#include <algorithm>
#include <list>
#include <map>

namespace weir::ipfs {

namespace prefetch_detail {

/// Batches take places among the fetches of bitswap, so they must leave most of those to others.
constexpr std::size_t max_prefetches = 24, max_session_prefetches = 6;
constexpr std::size_t max_prefetched_bytes = 256 << 20, max_session_prefetched_bytes = 32 << 20;
constexpr std::size_t max_session_prefetched_blocks = 1024;

/// Holds prefetched blocks, and tracks those that are still being fetched. Thread-safe.
class prefetch_buffer : public block_sink {
public:
  /// `total_bytes` counts the buffers of all sessions.
  explicit prefetch_buffer(std::shared_ptr<std::atomic<std::size_t>> total_bytes) : total_{std::move(total_bytes)} {}
  prefetch_buffer(const prefetch_buffer&) = delete;
  prefetch_buffer& operator=(const prefetch_buffer&) = delete;
  ~prefetch_buffer() override { *total_ -= size_; }

  /// Returns those of the blocks that are not here or expected yet, and expects them from the batch.
  std::vector<cid> expect(const std::vector<cid>& ids, std::size_t batch) {
    const std::lock_guard lock{mutex_};
    std::vector<cid> added;
    for (const auto& id : ids)
      if (std::ranges::find(blocks_, id, &held_block::id) == blocks_.end() && expected_.emplace(id, batch).second)
        added.push_back(id);
    return added;
  }

  /// Stops waiting for the blocks of a batch that has ended, or whose peers lack one.
  void give_up(std::size_t batch) {
    const std::lock_guard lock{mutex_};
    std::erase_if(expected_, [batch](const auto& entry) { return entry.second == batch; });
    changed_.notify_all();
  }

  /// Waits for the block if it is expected.
  std::optional<bytes> take(const cid& id, const std::stop_token& stop) {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, stop, [&] { return !expected_.contains(id); });
    const auto found = std::ranges::find(blocks_, id, &held_block::id);
    return found == blocks_.end() ? std::nullopt : std::optional{remove(found)};
  }

private:
  struct held_block {
    cid id;
    bytes data;
  };

  status write(const cid& id, bytes_view block) override {
    const std::lock_guard lock{mutex_};
    while (!blocks_.empty()
           && (size_ + block.size() > max_session_prefetched_bytes || blocks_.size() >= max_session_prefetched_blocks))
      remove(blocks_.begin());
    if (*total_ + block.size() <= max_prefetched_bytes) {
      blocks_.push_back({id, to_bytes(block)});
      size_ += block.size();
      *total_ += block.size();
    }
    expected_.erase(id);
    changed_.notify_all();
    return {};
  }

  bytes remove(std::list<held_block>::iterator block) {
    auto data = std::move(block->data);
    blocks_.erase(block);
    size_ -= data.size();
    *total_ -= data.size();
    return data;
  }

  std::shared_ptr<std::atomic<std::size_t>> total_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::list<held_block> blocks_; ///< oldest first
  std::map<cid, std::size_t> expected_;
  std::size_t size_ = 0;
};

} // namespace prefetch_detail

class network_fetcher::read_session : public block_session {
public:
  read_session(network_fetcher& owner, bool by_operator) : owner_{owner}, by_operator_{by_operator} {}

  result<bytes> get(const cid& id, const std::stop_token& stop) override {
    if (auto prefetched = buffer_->take(id, stop))
      return *std::move(prefetched);
    const auto received = std::make_shared<memory_blocks>();
    const dag_request wanted{.root = id, .recursive = false, .by_operator = by_operator_, .sink = received};
    WEIR_TRY([[maybe_unused]] const auto totals, owner_.fetch_from(sources_, wanted, stop));
    return received->get(id);
  }

  /// A batch ends by itself, so the session may be destroyed before it.
  void prefetch(const std::vector<cid>& ids) override {
    using namespace prefetch_detail;
    const auto& options = owner_.options_;
    const std::lock_guard lock{owner_.mutex_};
    if (sources_.peers.empty() || owner_.stopping_.stop_requested() || *running_ >= max_session_prefetches
        || owner_.prefetching_->fetches >= max_prefetches || owner_.prefetching_->bytes > max_prefetched_bytes / 2)
      return;
    const auto batch = ++batches_;
    const auto wanted = buffer_->expect(ids, batch);
    if (wanted.empty())
      return;
    libp2p::fetch_request request{wanted.front(), false, sources_.peers, owner_.scope_for(by_operator_), buffer_};
    request.more_roots.assign(wanted.begin() + 1, wanted.end());
    request.scratch_folder = options.scratch_folder;
    request.limits = options.limits;
    request.limits.max_bytes = std::min<std::uint64_t>(options.limits.max_bytes, max_session_prefetched_bytes);
    request.limits.progress_timeout = std::min(options.limits.progress_timeout, 2 * options.limits.want_timeout);
    request.on_missing = [buffer = buffer_, batch](const cid&) { buffer->give_up(batch); };
    ++*running_;
    ++owner_.prefetching_->fetches;
    options.bitswap->fetch(std::move(request), [buffer = buffer_, batch, running = running_,
                                                usage = owner_.prefetching_](const result<libp2p::fetch_progress>&) {
      --*running;
      --usage->fetches;
      buffer->give_up(batch);
    });
  }

private:
  network_fetcher& owner_;
  bool by_operator_;
  known_sources sources_;
  std::shared_ptr<prefetch_detail::prefetch_buffer> buffer_ = std::make_shared<prefetch_detail::prefetch_buffer>(
      std::shared_ptr<std::atomic<std::size_t>>{owner_.prefetching_, &owner_.prefetching_->bytes});
  std::shared_ptr<std::atomic<std::size_t>> running_ = std::make_shared<std::atomic<std::size_t>>(0);
  std::size_t batches_ = 0;
};

std::unique_ptr<block_session> network_fetcher::open_session(bool by_operator) {
  return std::make_unique<read_session>(*this, by_operator);
}

} // namespace weir::ipfs
