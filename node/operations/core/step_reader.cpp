#include "node/operations/core/step_reader.hpp"

#include "actors/store/retrieval/read_source.hpp"
#include "storage/blocks/read_leases.hpp"

namespace weir::api {

step_reader::step_reader(services& node, caf::scheduled_actor* self, owner_id owner, read_from from, const cid& root)
    : node_{node}, self_{self}, owner_{std::move(owner)}, from_{from}, store_{node.blocks} {
  if (!root.empty())
    lease(root);
}

void step_reader::lease(const cid& block) {
  if (root_.empty()) {
    root_ = block;
    root_lease_ = store_->leases().acquire(block);
  } else if (block != root_) {
    step_lease_ = store_->leases().acquire(block);
  }
}

status step_reader::peek(const cid& id, bytes& out) {
  WEIR_TRY(peeked_, get(id));
  peeked_id_ = id;
  out = peeked_;
  return {};
}

status step_reader::read(const cid& id, bytes& out) {
  if (!peeked_id_.empty() && std::exchange(peeked_id_, {}) == id) {
    out = std::exchange(peeked_, {});
    return {};
  }
  if (std::exchange(wants_lease_, false))
    lease(id);
  auto outcome = current_->get(id, out);
  if (!outcome && (outcome.error().code == errc::not_found || outcome.error().code == errc::corrupt))
    missing_ = id;
  return outcome;
}

status step_reader::call(const step& work, block_source& source) {
  current_ = &source;
  missing_ = {};
  wants_lease_ = true;
  return work(*this);
}

task<nothing> step_reader::run(step work) {
  if (!node_.actors.retriever)
    co_return not_in_this_role<retriever_actor>();
  const auto me = shared_from_this();
  result<nothing> local = nothing{};
  if (!session_ && from_ != read_from::provider) {
    WEIR_AWAIT_RESULT(local, node_.actors.pool->run(self_, {pool_lane::download, owner_},
                                                    [me, work] { return me->call(work, me->local_); }));
    if (local || missing_.empty())
      co_return local;
  }
  const bool was_damaged = !local && local.error().code == errc::corrupt;
  const bool names_file = was_damaged && local.error().value != missing_.text();
  // The retriever finds the pieces of a recovered content by its root.
  auto on_retriever = [me, work, root = session_ ? cid{} : root_](block_source& source) -> status {
    if (!root.empty())
      WEIR_CHECK(lease_step(root)(source));
    if (const auto announced = me->local_.take_announced(); !announced.empty())
      source.expect(announced);
    announce_dag(source, me->expected_dag_);
    return me->call(work, source);
  };
  if (!session_)
    session_ = std::make_shared<read_session>();
  WEIR_AWAIT_RESULT(auto outcome, ask_actor(self_, slow_ask_time, node_.actors.retriever,
                                            run_read_step{std::move(on_retriever), from_, session_}));
  // The retriever sees only a missing block once the damaged copy is quarantined.
  if (!outcome && (names_file || (was_damaged && outcome.error().code == errc::not_found)))
    co_return local;
  co_return outcome;
}

} // namespace weir::api
