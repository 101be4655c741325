#pragma once
// The replicated log on libraft. docs/internals/consensus.md describes what this adapter adds to the library.
#include "messages/actors/replicated_log.hpp"
#include "storage/replication/synced_map.hpp"

namespace weir::cluster {

struct raft_options {
  member_id self;
  std::shared_ptr<records::synced_map> storage;
  std::function<std::uint64_t()> clock; ///< monotonic milliseconds
  std::uint64_t seed = 0;
  unsigned election_timeout_ms = 300;
  unsigned snapshot_entries = 2048; ///< a snapshot is taken after so many entries, and keeps half as many
  unsigned max_voters = 7;          ///< further members replicate and do not vote
};

/// errc::unsupported in a build without libraft, where the functions below fail or return null.
status check_cluster_support();

std::unique_ptr<replicated_log> make_raft_log(raft_options options);

struct stored_log {
  std::uint64_t term = 0;
  log_marker snapshot;
  std::vector<log_entry> entries; ///< the last ones may be uncommitted
};
result<stored_log> read_raft_log(records::synced_map& storage);

/// Replaces the log with that of a cluster whose only member is `self` and whose state is at `start`.
status reset_raft_log(records::synced_map& storage, const member_id& self, log_marker start);
/// Removes the snapshot and all entries, and keeps the term and the vote.
status clear_raft_log(records::synced_map& storage);

} // namespace weir::cluster
