#pragma once
// Commits for callers in a cluster.
#include "actors/support/committer.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/actors/consensus.hpp"

namespace weir {

/// Unlike the committer, it reports a missing majority and an unknown outcome at once. A write that was built again
/// after an unknown outcome could take effect twice, and undo another client's write in between.
///
/// The transactions that an actor builds from one filling of its mailbox travel in one message, because each message
/// wakes the consensus thread. It belongs to that actor and lives as long.
class commit_batcher {
public:
  /// `Batch` is the message that carries the transactions.
  template <class Batch = cluster::commit_batch>
  commit_batcher(caf::scheduled_actor* self, std::shared_ptr<records::record_store> records,
                 const cluster::consensus_actor& consensus, std::type_identity<Batch> /* message */ = {})
      : self_{self}, records_{std::move(records)}, ask_{[self, consensus](cluster::commit_batch full) {
          return ask_actor(self, own_timeout, consensus, Batch{std::move(full)});
        }} {}

  /// Checks the invariants of `commits`, which outlives the batcher, and lets it report their violations.
  void use_invariants_of(const committer& commits) { checked_by_ = &commits; }
  /// A conflict is retried until `tries` are used up.
  void commit(build_transaction build, commit_done done, unsigned tries);

private:
  struct batch;
  void finish(build_transaction build, commit_done done, unsigned tries, const status& outcome);
  result<bool> keeps_invariants(const records::reader& state, transaction& t) const;
  void send(const std::shared_ptr<batch>& full);

  caf::scheduled_actor* self_;
  std::shared_ptr<records::record_store> records_;
  std::function<task<cluster::batch_outcomes>(cluster::commit_batch)> ask_;
  std::weak_ptr<batch> filling_;
  const committer* checked_by_ = nullptr;
};

} // namespace weir
