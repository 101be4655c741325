// Connects one read to a retrieval session. Blocks that were requested ahead wait in a bounded buffer.
#include "adapters/ipfs/retrieval_session.hpp"
#include "adapters/libp2p/bitswap/dag_walker.hpp"

#include <algorithm>
#include <utility>

namespace weir::ipfs {

namespace block_reading {

constexpr std::size_t max_total_bytes = 256 << 20, max_read_bytes = 32 << 20, max_read_blocks = 1024;

/// `take` is for any thread, and the rest for the loop thread.
class read_job : public retrieval_job, public std::enable_shared_from_this<read_job> {
public:
  read_job(retrieval_context& context, bool by_operator) : context_{context}, by_operator_{by_operator} {}

  std::optional<bytes> take(const cid& id) {
    const std::lock_guard lock{mutex_};
    const auto found = std::ranges::find(buffer_, id, &buffered_block::id);
    return found == buffer_.end() ? std::nullopt : std::optional{remove(found)};
  }

  void fetch(const cid& id, const std::stop_token& token, const block_session::completion& done) {
    if (auto block = take(id))
      return done(*std::move(block));
    if (!libp2p::is_verifiable(id))
      return done(libp2p::unverifiable_block(id));
    answer(fail(errc::cancelled, "The read has moved on to another block."));
    awaited_ = id;
    done_ = done;
    on_stop_.emplace(token, [&context = context_, weak = weak_from_this()] {
      context.post([weak] {
        if (const auto self = weak.lock())
          self->stop(fail(errc::cancelled, "The fetch was cancelled."));
      });
    });
    if (!session_) {
      context_.add(shared_from_this());
      session_ = std::make_shared<retrieval_session>(
          context_, dag_request{.root = id, .recursive = false, .by_operator = by_operator_},
          retrieval_session::consumer{std::bind_front(&read_job::on_block, this),
                                      std::bind_front(&read_job::on_failure, this)});
    }
    session_->want({id}, true);
  }

  /// Reserves the size of the largest block so far for each.
  void prefetch(const std::vector<cid>& ids) {
    if (!session_)
      return;
    std::vector<cid> added;
    for (const auto& id : ids) {
      if (expected_.size() >= max_read_blocks || context_.read_ahead_bytes + largest_block_ > max_total_bytes)
        break;
      if (id.hash_code() == hash_code::identity || !libp2p::is_verifiable(id) || is_buffered(id)
          || !expected_.emplace(id, largest_block_).second)
        continue;
      context_.read_ahead_bytes += largest_block_;
      added.push_back(id);
    }
    session_->want(added);
  }

  void stop(const error& reason) override {
    const auto self = shared_from_this();
    session_.reset();
    answer(reason);
    for (const auto& [id, size] : std::exchange(expected_, {}))
      context_.read_ahead_bytes -= size;
    context_.remove(self);
    const std::lock_guard lock{mutex_};
    while (!buffer_.empty())
      remove(buffer_.begin());
  }

private:
  struct buffered_block {
    cid id;
    bytes data;
  };

  void answer(result<bytes> outcome) {
    awaited_ = {};
    on_stop_.reset();
    if (done_)
      std::exchange(done_, nullptr)(std::move(outcome));
  }

  void end_reservation(const cid& id) {
    if (const auto entry = expected_.extract(id))
      context_.read_ahead_bytes -= entry.mapped();
  }

  /// Copies the block, because bitswap stops reading from a peer while too many of its messages are held.
  void on_block(const libp2p::received_block& block) {
    const auto size = block.data.size();
    if (const auto limit = std::min<std::uint64_t>(context_.options.limits.max_bytes, max_block_size); size > limit)
      return on_failure(block.id, fail(errc::too_large, "The block exceeds the limit on its size in bytes.",
                                       block.id.text(), std::to_string(limit)));
    end_reservation(block.id);
    largest_block_ = std::max(largest_block_, size);
    auto data = to_bytes(block.data);
    if (block.id == awaited_)
      return answer(std::move(data));
    const std::lock_guard lock{mutex_};
    while (buffered_bytes_ + size > max_read_bytes || buffer_.size() >= max_read_blocks)
      remove(buffer_.begin());
    if (context_.read_ahead_bytes + size > max_total_bytes)
      return;
    buffer_.push_back({block.id, std::move(data)});
    buffered_bytes_ += size;
    context_.read_ahead_bytes += size;
  }

  void on_failure(const cid& id, const error& reason) {
    end_reservation(id);
    if (id == awaited_)
      answer(reason);
  }

  bool is_buffered(const cid& id) {
    const std::lock_guard lock{mutex_};
    return std::ranges::find(buffer_, id, &buffered_block::id) != buffer_.end();
  }

  bytes remove(std::list<buffered_block>::iterator block) {
    auto data = std::move(block->data);
    buffer_.erase(block);
    buffered_bytes_ -= data.size();
    context_.read_ahead_bytes -= data.size();
    return data;
  }

  retrieval_context& context_;
  const bool by_operator_;
  std::shared_ptr<retrieval_session> session_;
  std::unordered_map<cid, std::size_t> expected_; ///< the bytes reserved for each block that was requested ahead
  std::size_t largest_block_ = 0;
  cid awaited_;
  block_session::completion done_;
  std::optional<std::stop_callback<loop::task>> on_stop_;

  std::mutex mutex_;                 ///< guards the members that follow
  std::list<buffered_block> buffer_; ///< oldest first
  std::size_t buffered_bytes_ = 0;
};

/// Passes the reader's calls to the loop.
class read_handle : public block_session {
public:
  read_handle(std::shared_ptr<retrieval_context> context, bool by_operator)
      : context_{std::move(context)}, job_{std::make_shared<read_job>(*context_, by_operator)} {}
  read_handle(const read_handle&) = delete;
  read_handle& operator=(const read_handle&) = delete;
  ~read_handle() override {
    context_->post([job = job_] { job->stop(fail(errc::cancelled, "The fetch was cancelled.")); });
  }

  std::optional<bytes> take(const cid& id) override { return job_->take(id); }

  void fetch(const cid& id, const std::stop_token& stop, const completion& done) override {
    if (!context_->post([job = job_, id, stop, done] { job->fetch(id, stop, done); }))
      done(libp2p::shutdown_error());
  }

  void prefetch(const std::vector<cid>& ids) override {
    context_->post([job = job_, ids] { job->prefetch(ids); });
  }

private:
  std::shared_ptr<retrieval_context> context_;
  std::shared_ptr<read_job> job_;
};

} // namespace block_reading

std::unique_ptr<block_session> network_fetcher::open_session(bool by_operator) {
  return std::make_unique<block_reading::read_handle>(context_, by_operator);
}

} // namespace weir::ipfs
