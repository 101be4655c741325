// Runs the steps of `run_read_step`, and retrieves the blocks that they lack through the retrieval queue.
#include "actors/store/retrieval/retriever_state.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

struct retriever_state::running_step {
  std::function<status(block_source&)> step;
  read_ptr read;
  caf::typed_response_promise<nothing> answer;
  std::set<cid> retrieved; ///< for this step

  void finish(const status& outcome) {
    if (!retrieved.empty() || (read->plan && read->plan->has_started()))
      read->cache = block_cache{read_cache_bytes}; // a reader that waits for its client holds no retrieved blocks
    outcome ? answer.deliver(nothing{}) : answer.deliver(to_caf(outcome.error()));
  }
};

caf::typed_response_promise<nothing> retriever_state::run(const run_read_step& request) {
  auto answer = self->make_response_promise<nothing>();
  auto& state = request.session->state;
  if (!state)
    state = make_read({}, request.from);
  try_step(std::make_shared<running_step>(
      running_step{request.step, std::static_pointer_cast<open_one>(state), answer, {}}));
  return answer;
}

void retriever_state::try_step(const std::shared_ptr<running_step>& running) {
  const auto& read = running->read;
  read->source->reset();
  const auto outcome = running->step(*read->source);
  const auto block = read->source->missing();
  const bool damaged = read->source->damaged();
  if (outcome || block.empty() || !may_fetch(*read))
    return running->finish(outcome);
  if (!running->retrieved.insert(block).second)
    return running->finish(fail(errc::too_large,
                                "The read needs too many offloaded blocks at once. Restore the content.", block.text(),
                                std::to_string(read_cache_bytes) + " bytes"));
  auto start = [this, read, block, damaged](const retrieval_queue::callback& done) {
    fetch(read, block, damaged, [read, block, done](const status& fetched) {
      bytes data;
      if (fetched && read->cache.get(block, data))
        done(std::move(data));
      else
        done(fetched ? block_not_found(block) : fetched.error());
    });
  };
  const auto on_block = [this, running, block, outcome](const result<bytes>& data) {
    if (!data) {
      // An error that names a changed file of the user says more than the lack of a provider.
      const bool names_file = outcome.error().code == errc::corrupt && outcome.error().value != block.text();
      return running->finish(names_file ? outcome : data.error());
    }
    running->read->cache.put(block, *data);
    // A cached block arrives at once. The message keeps the stack flat and lets other reads run.
    post([this, running] { try_step(running); });
  };
  // The queue shares and caches blocks. A read that names its source must reach it, and a retrieval repairs damage.
  if (read->from != read_from::local_or_provider || damaged)
    return start(on_block);
  retrievals.request(block, start, on_block);
}

} // namespace weir
