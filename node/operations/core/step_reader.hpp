#pragma once
// Runs the steps of one read. They run on the blocking pool against the block store, so that a slow disk read delays no
// other download. Once a block is missing, they run on the retriever, which waits for providers without a thread.
#include "messages/actors/block_reads.hpp"
#include "node/operations/core/context.hpp"
#include "storage/blocks/read_ahead_source.hpp"
#include "storage/export/dag_expectation.hpp"

namespace weir::api {

class step_reader : public block_source, public dag_expectation, public std::enable_shared_from_this<step_reader> {
public:
  using step = std::function<status(block_source&)>;

  /// The DAG of `root` is not deleted while this object lives. The default is the first block that is read.
  step_reader(services& node, caf::scheduled_actor* self, owner_id owner, read_from from, const cid& root = {});

  /// Calls `work` with this object, which gives blocks only during a step. One step at a time. `work` runs again when a
  /// missing block has been retrieved, so it must be able to continue after an error. Any thread may destroy it.
  task<nothing> run(step work);

  void expect(std::span<const cid> ids) override { current_->expect(ids); }
  void expect_dag(const cid& root) override { announce_dag(*current_, expected_dag_ = root); }
  /// Like `get`, but keeps the block for the next `get`, which may be in a later step.
  status peek(const cid& id, bytes& out);
  /// The block store or the retriever's source, during a step.
  block_source& source() const { return *current_; }

private:
  status read(const cid& id, bytes& out) override;
  status call(const step& work, block_source& source);
  void lease(const cid& block);

  services& node_;
  caf::scheduled_actor* self_;
  owner_id owner_;
  read_from from_;
  std::shared_ptr<block_store> store_;
  read_ahead_source local_{*store_};
  std::shared_ptr<read_session> session_; ///< null while all blocks were local
  block_source* current_ = nullptr;
  cid root_, expected_dag_, peeked_id_;
  bytes peeked_;
  cid missing_;                                         ///< the block that the last step could not read
  std::shared_ptr<const void> root_lease_, step_lease_; ///< the second is of a step's first block
  bool wants_lease_ = false;
};

} // namespace weir::api
