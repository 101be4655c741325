#include "node/api/gateway/network_reader.hpp"

#include "actors/ipfs/callback_task.hpp"
#include "actors/ipfs/read_ahead.hpp"
#include "actors/ipfs/shared_block_cache.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/ipld/links.hpp"

#include <caf/event_based_actor.hpp>

#include <unordered_set>

namespace weir::api {

namespace network_reading {

using read_step = std::function<status(block_source&)>;

/// The blocks of one response. One thread at a time uses it.
class response_blocks : public block_source {
public:
  response_blocks(std::shared_ptr<ipfs_services> ipfs, std::shared_ptr<shared_block_cache> cache,
                  std::uint64_t max_fetched_bytes, std::stop_token stop)
      : ipfs_{std::move(ipfs)}, cache_{std::move(cache)}, max_fetched_bytes_{max_fetched_bytes}, stop_{
                                                                                                     std::move(stop)} {}

  /// Runs the step with the blocks that are at hand.
  status run(const read_step& step) {
    if (!attempts_)
      attempts_ = std::make_unique<step_attempts>();
    if (arrived_)
      keep(missing_, *std::exchange(arrived_, std::nullopt));
    missing_ = {};
    auto outcome = step(*this);
    if (outcome)
      attempts_.reset();
    return outcome;
  }
  bool lacks_block() const { return !missing_.empty() && !arrived_; }

  /// Requests the block that the last run lacked. Pass it to `supply`.
  void fetch_missing(const block_session::completion& done) {
    if (fetched_bytes_ >= max_fetched_bytes_)
      return done(fail(errc::too_large, "The response needs more data from the network than --max-fetch-size allows.",
                       {}, std::to_string(max_fetched_bytes_) + " bytes"));
    if (attempts_->read.contains(missing_) && ++attempts_->refetches > max_refetches)
      return done(fail(errc::too_large, "The response needs more blocks at once than --gateway-cache holds."));
    if (!session_)
      session_ = ipfs_->gateway_fetcher->open_session(false);
    session_->fetch(missing_, stop_, done);
  }
  void supply(bytes block) { arrived_ = std::move(block); }

private:
  static constexpr std::size_t max_refetches = 64, max_remembered_reads = 1 << 16;

  /// A step that runs again may read the same blocks again, which the shared cache may have dropped.
  struct step_attempts {
    shared_block_cache fetched{8 << 20};
    std::unordered_set<cid> read;
    std::size_t refetches = 0;
  };

  status read(const cid& id, bytes& out) override {
    if (!cache_->get(id, out) && !attempts_->fetched.get(id, out)
        && !(ipfs_->is_public_block(id) && ipfs_->blocks->get(id, out)) && !take_prefetched(id, out)) {
      if (missing_.empty())
        missing_ = id;
      return block_not_found(id);
    }
    if (attempts_->read.size() >= max_remembered_reads || attempts_->read.insert(id).second)
      prefetch_after(id, out);
    return {};
  }

  bool take_prefetched(const cid& id, bytes& out) {
    auto block = session_ && fetched_bytes_ < max_fetched_bytes_ ? session_->take(id) : std::nullopt;
    if (!block)
      return false;
    out = *std::move(block);
    keep(id, out);
    return true;
  }

  void keep(const cid& id, bytes_view block) {
    fetched_bytes_ += block.size();
    const auto shared = std::make_shared<const bytes>(to_bytes(block));
    cache_->put(id, shared);
    attempts_->fetched.put(id, shared);
  }

  void prefetch_after(const cid& id, bytes_view block) {
    std::vector<cid> links;
    if (!links_of(id, block, links))
      return;
    auto ahead = plan_.on_read(id, block.size(), std::move(links));
    if (!session_)
      return;
    std::erase_if(ahead, [this](const cid& next) { return cache_->contains(next) || ipfs_->denied.contains(next); });
    if (!ahead.empty())
      session_->prefetch(ahead);
  }

  std::shared_ptr<ipfs_services> ipfs_;
  std::shared_ptr<shared_block_cache> cache_;
  std::uint64_t max_fetched_bytes_, fetched_bytes_ = 0;
  std::stop_token stop_;
  std::unique_ptr<block_session> session_;
  read_ahead plan_;
  std::unique_ptr<step_attempts> attempts_;
  cid missing_;
  std::optional<bytes> arrived_;
};

/// Repeats the step until it lacks no block, and holds no thread in between. All clients count as one owner in the
/// pool, which limits their threads.
task<nothing> run_step(services* node, std::shared_ptr<response_blocks> blocks, read_step step, bool may_fetch,
                       std::stop_token stop) {
  const auto pool = node->actors.pool;
  blocking_job job{pool_lane::download, owner_id{"gateway/"}, [stop] { return stop.stop_requested(); }};
  const auto attempt = [blocks, step] { return blocks->run(step); };
  const auto request = std::bind_front(&response_blocks::fetch_missing, blocks);
  for (;;) {
    WEIR_AWAIT_RESULT(auto outcome, pool->run(node->self, job, attempt));
    if (outcome || !may_fetch || !blocks->lacks_block())
      co_return outcome;
    WEIR_AWAIT(auto block, callback_task<bytes>(node->self, request));
    blocks->supply(std::move(block));
  }
}

} // namespace network_reading

void add_network_reader(gateway::backend& backend, services& node) {
  using namespace network_reading;
  const auto cache = std::make_shared<shared_block_cache>(node.options.gateway_cache);
  backend.open_network_reader = [&node, cache](bool may_fetch, const std::stop_token& stop) -> gateway::block_reader {
    const auto blocks = std::make_shared<response_blocks>(node.ipfs, cache, node.options.max_fetch_size, stop);
    return [&node, blocks, may_fetch, stop](read_step step, const std::function<void(const status&)>& done) {
      run_step(&node, blocks, std::move(step), may_fetch, stop).then([done](const result<nothing>& outcome) {
        done(to_status(outcome));
      });
    };
  };
}

} // namespace weir::api
