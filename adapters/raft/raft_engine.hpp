#pragma once
// One run of libraft, driven through `raft_step` (internal to adapters/raft).
//
// Nothing runs in the background. Each call stores what the library asks for, sends its messages and tells it that the
// writes are done, so the library never sees a message while a write is pending. After an error, destroy the engine.
#include "adapters/raft/libraft.hpp"
#include "adapters/raft/raft_log.hpp"
#include "adapters/raft/raft_storage.hpp"

#include <map>

namespace weir::cluster {

/// libraft's address of a server is its member id, and its number is derived from that.
inline raft_id raft_id_of(const member_id& id) {
  return raft_digest(id.c_str(), 0);
}

class raft_engine {
public:
  /// The three references must outlive the engine.
  raft_engine(const raft_options& options, const replicated_log::callbacks& owner, raft_store& store, unsigned seed);
  raft_engine(const raft_engine&) = delete;
  raft_engine& operator=(const raft_engine&) = delete;
  ~raft_engine() { raft_close(&raft_, nullptr); }

  /// `servers` counts as the committed configuration. The library is not shown the earlier ones in the log.
  status start(const std::vector<log_server>& servers);
  status receive(const member_id& from, const raft_packet& packet);
  /// A leader sends heartbeats and checks its majority. Any other member stands for election.
  status time_out();
  bool is_election_due() const { return now() >= raft_timeout(&raft_); }
  /// Moves the snapshot to `checkpoint`.
  status compact(raft_checkpoint checkpoint, unsigned trailing);

  // These need `accepts_entries`.
  status submit(std::string_view command) { return submit(RAFT_COMMAND, command); }
  /// The present configuration must be committed.
  status reconfigure(const std::vector<log_server>& servers);
  status transfer(const member_id& to);

  /// Sends a heartbeat to the followers that have been sent the whole log.
  void announce_commit();

  bool is_leader() const { return raft_state(&raft_) == RAFT_LEADER; }
  bool is_candidate() const { return raft_state(&raft_) == RAFT_CANDIDATE; }
  bool accepts_entries() const { return is_leader() && raft_transferee(&raft_) == 0; }
  std::uint64_t commit_index() const { return raft_commit_index(&raft_); }
  /// 0 unless this member leads.
  std::uint64_t match_index(const member_id& peer) const;
  /// Whether a message of the peer arrived in the last two election timeouts.
  bool is_responsive(const member_id& peer) const;

private:
  raft_time now() const { return options_.clock() + clock_offset_; }
  unsigned heartbeat_ms() const { return options_.election_timeout_ms / 6; }
  status submit(raft_entry_type type, std::string_view data);
  /// `received` is the packet of a RAFT_RECEIVE event.
  status step(raft_event event, const raft_packet* received = nullptr);
  status step_and_reach_all(const raft_event& event);
  void store_entries(const raft_update& update);
  void send(const raft_message& message);

  const raft_options& options_;
  const replicated_log::callbacks& owner_;
  raft_store& store_;
  mutable struct raft raft_ {}; ///< some of libraft's getters lack const
  raft_time clock_offset_ = 0;  ///< grows when an election is brought forward
  bool may_probe_ = false;      ///< libraft may have stopped sending entries at once to some follower
  std::map<member_id, std::uint64_t> heard_, sent_;
};

} // namespace weir::cluster
