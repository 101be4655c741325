#include "node/api/gateway/network_reader.hpp"

#include "actors/ipfs/read_ahead.hpp"
#include "actors/ipfs/shared_block_cache.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "storage/ipld/links.hpp"

#include <caf/event_based_actor.hpp>

namespace weir::api {

namespace network_reading {

using read_step = std::function<status(block_source&)>;

/// The blocks of one response. One step at a time uses it, on a thread of the pool.
class response_blocks : public block_source {
public:
  response_blocks(std::shared_ptr<ipfs_services> ipfs, std::shared_ptr<shared_block_cache> cache,
                  std::uint64_t max_fetched_bytes, std::stop_token stop)
      : ipfs_{std::move(ipfs)}, cache_{std::move(cache)}, max_fetched_bytes_{max_fetched_bytes}, stop_{
                                                                                                     std::move(stop)} {}

  status run(const read_step& step, bool may_fetch) {
    may_fetch_ = may_fetch;
    needs_network_ = false;
    return step(*this);
  }
  /// Whether the last step failed on a block that it was not allowed to fetch.
  bool needs_network() const { return needs_network_; }

private:
  status read(const cid& id, bytes& out) override {
    if (!cache_->get(id, out) && !(ipfs_->is_public_block(id) && ipfs_->blocks->get(id, out)))
      WEIR_CHECK(fetch(id, out));
    prefetch_after(id, out);
    return {};
  }

  status fetch(const cid& id, bytes& out) {
    needs_network_ = !may_fetch_;
    if (needs_network_)
      return block_not_found(id);
    if (fetched_bytes_ >= max_fetched_bytes_)
      return fail(errc::too_large, "The response needs more data from the network than --max-fetch-size allows.", {},
                  std::to_string(max_fetched_bytes_) + " bytes");
    if (!session_)
      session_ = ipfs_->gateway_fetcher->open_session(false);
    WEIR_TRY(out, session_->get(id, stop_));
    fetched_bytes_ += out.size();
    cache_->put(id, out);
    return {};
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
  bool may_fetch_ = false, needs_network_ = false;
};

/// Runs the step without the network first, so that cached data does not wait behind fetches. All clients count as one
/// owner in the pool, which limits their threads.
task<nothing> run_step(services* node, std::shared_ptr<response_blocks> blocks, read_step step, bool may_fetch,
                       std::stop_token stop) {
  const auto pool = node->actors.pool;
  blocking_job job{pool_lane::file, owner_id{"gateway/"}, [stop] { return stop.stop_requested(); }};
  auto from_cache = [blocks, step] { return blocks->run(step, false); };
  WEIR_AWAIT_RESULT(auto outcome, pool->run(node->self, job, from_cache));
  if (!outcome && may_fetch && blocks->needs_network()) {
    job.lane = pool_lane::transfer;
    auto from_network = [blocks, step] { return blocks->run(step, true); };
    WEIR_AWAIT_RESULT(outcome, pool->run(node->self, job, from_network));
  }
  co_return outcome;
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
