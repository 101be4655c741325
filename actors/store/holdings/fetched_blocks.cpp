#include "actors/store/holdings/fetched_blocks.hpp"

#include "actors/store/holdings/holdings.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

/// A checkpoint makes the blocks durable, so it bounds what a crash loses and what the sink remembers. Blocks before
/// the first are stored as those of a small upload, and later ones in packs.
constexpr std::uint64_t first_checkpoint_bytes = 16 << 20, checkpoint_bytes = 256 << 20, checkpoint_blocks = 1 << 17;

} // namespace

result<dag_totals> fetched_blocks::fetch(dag_fetcher& network, dag_request request, const std::stop_token& stop,
                                         std::shared_ptr<fetched_blocks> into) {
  attach(request, into);
  auto fetched = network.fetch(request, stop);
  WEIR_CHECK(into->flush());
  return fetched;
}

void fetched_blocks::start(dag_fetcher& network, dag_request request, const std::stop_token& stop,
                           const std::shared_ptr<fetched_blocks>& into, const dag_fetcher::completion& done) {
  attach(request, into);
  network.start(request, stop, [into, done](const result<dag_totals>& fetched) {
    const auto flushed = into->flush();
    flushed ? done(fetched) : done(flushed.error());
  });
}

void fetched_blocks::attach(dag_request& request, const std::shared_ptr<fetched_blocks>& blocks) {
  request.local = blocks;
  request.sink = blocks;
  request.flush = [blocks] { return blocks->flush(); };
}

status fetched_blocks::flush() {
  const std::lock_guard lock{mutex_};
  return checkpoint();
}

status fetched_blocks::checkpoint() {
  if (sink_ && failure_)
    failure_ = sink_->commit();
  sink_.reset();
  return failure_;
}

status fetched_blocks::append(const cid& id, bytes_view block) {
  if (failure_ && reserve_)
    failure_ = reserve_(block.size());
  if (!failure_)
    return failure_;
  if (!sink_)
    sink_ = std::make_unique<held_sink>(ledger_, holder_, is_large_ ? 0 : UINT64_MAX);
  failure_ = sink_->put(id, block);
  if (sink_->size() < (is_large_ ? checkpoint_bytes : first_checkpoint_bytes) && sink_->blocks() < checkpoint_blocks)
    return failure_;
  is_large_ = true;
  WEIR_CHECK(checkpoint());
  crash_point("fetch.checkpoint");
  return {};
}

status fetched_blocks::write(const cid& id, bytes_view block) {
  const std::lock_guard lock{mutex_};
  WEIR_CHECK(ledger_.disk().admit(use_, block.size()));
  return append(id, block);
}

/// A block that `local_` cannot give, such as a damaged one, is fetched too.
status fetched_blocks::read(const cid& id, bytes& out) {
  if (!ledger_.blocks().has(id))
    return block_not_found(id);
  if (is_held(id))
    return ledger_.blocks().get(id, out);
  const std::lock_guard lock{mutex_};
  if (!local_->get(id, out))
    return block_not_found(id);
  return append(id, out);
}

result<std::uint64_t> fetched_blocks::measure(const cid& id) {
  auto size = ledger_.blocks().size_of(id);
  if (bytes block; size && !is_held(id))
    WEIR_CHECK(read(id, block));
  return size;
}

bool fetched_blocks::is_held(const cid& id) const {
  return holds_block(store_, holder_, id).value_or(false);
}

} // namespace weir
