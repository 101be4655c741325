#pragma once
// The Raft log in memory and on disk (internal to adapters/raft). libraft keeps only the terms of the entries.
#include "adapters/raft/raft_format.hpp"
#include "storage/replication/synced_map.hpp"

#include <deque>

namespace weir::cluster {

struct stored_configuration {
  std::vector<log_server> servers;
  std::uint64_t index = 0;
};

/// A change takes effect in memory at once, and on disk with `flush`. After an error, load the log again.
class raft_store {
public:
  explicit raft_store(records::synced_map& rows) : rows_{rows} {}
  status load();
  /// Writes the changes with one sync.
  status flush();

  const raft_vote& vote() const { return vote_; }
  const raft_checkpoint& checkpoint() const { return checkpoint_; }
  std::uint64_t first() const { return first_; }
  std::uint64_t last() const { return first_ + entries_.size() - 1; }
  std::size_t bytes() const { return bytes_; }
  const raft_record& at(std::uint64_t index) const { return entries_.at(index - first_); }
  /// 0 if the log has neither that entry nor a snapshot there.
  std::uint64_t term_at(std::uint64_t index) const;
  /// The newest one, which may be uncommitted.
  const stored_configuration& configuration() const { return configuration_; }
  stored_configuration configuration_at(std::uint64_t index) const;

  void set_vote(raft_vote vote);
  void append(raft_record entry);
  /// Removes the entries from `index` on.
  void truncate(std::uint64_t index);
  /// Keeps `trailing` entries up to the checkpoint. With 0 the checkpoint replaces the whole log.
  void set_checkpoint(raft_checkpoint checkpoint, unsigned trailing);

private:
  records::synced_map& rows_;
  records::synced_map::changes unwritten_;
  raft_vote vote_;
  raft_checkpoint checkpoint_;
  stored_configuration configuration_;
  std::uint64_t first_ = 1;
  std::deque<raft_record> entries_;
  std::size_t bytes_ = 0;
};

} // namespace weir::cluster
