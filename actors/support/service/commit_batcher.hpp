#pragma once
// Commits for callers in a cluster.
#include "actors/support/committer.hpp"
#include "messages/actors/consensus.hpp"

namespace weir {

/// Unlike the committer, it reports a missing majority and an unknown outcome at once. A write that was built again
/// after an unknown outcome could take effect twice, and undo another client's write in between.
///
/// The transactions that an actor builds from one filling of its mailbox travel in one message, because each message
/// wakes the consensus thread. It belongs to that actor and lives as long.
class commit_batcher {
public:
  commit_batcher(caf::scheduled_actor* self, std::shared_ptr<records::record_store> records,
                 cluster::consensus_actor consensus)
      : self_{self}, records_{std::move(records)}, consensus_{std::move(consensus)} {}

  /// A conflict is retried until `tries` are used up.
  void commit(build_transaction build, commit_done done, unsigned tries);

private:
  struct batch;
  void send(const std::shared_ptr<batch>& full);

  caf::scheduled_actor* self_;
  std::shared_ptr<records::record_store> records_;
  cluster::consensus_actor consensus_;
  std::weak_ptr<batch> filling_;
};

} // namespace weir
