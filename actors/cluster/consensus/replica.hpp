#pragma once
// One member's part in consensus, without threads, clocks or sockets, so that a simulation can drive it.
//
// A member has one proposal in flight, and collects the transactions for the next one meanwhile. The leader has one
// entry in flight, which holds the proposals of all members. A proposal names a term and is appended only in that term,
// at most once. If the member applies an entry of a later term first, the proposal is lost for certain and is sent
// again.
#include "actors/cluster/consensus/hash_comparison.hpp"
#include "actors/cluster/consensus/successor_choice.hpp"
#include "messages/actors/consensus.hpp"

#include <deque>
#include <map>

namespace weir::cluster {

struct replica_options {
  member_id self;
  std::uint64_t session = 1;
  std::vector<member> known_members;        ///< from before the start; they count until this member has caught up
  std::uint64_t leader_wait_ms = 3'000;     ///< without a leader, before writes are refused
  std::uint64_t commit_timeout_ms = 10'000; ///< with one

  std::function<std::uint64_t()> clock; ///< monotonic milliseconds
  std::function<unix_ms()> wall;
  std::function<void(const member_id& to, std::string frame)> send;
  // Each of these two is answered with one call of `raft_replica::applied`, later.
  std::function<void(apply_job)> apply;
  std::function<void(const member_id& from)> copy_journal;
  /// May be null, or return null. The leadership then follows the roles only.
  std::function<std::shared_ptr<const ability_reports>()> abilities;

  /// This member may have lost entries that it had acknowledged, so it takes no part in elections until it has caught
  /// up.
  bool abstains = false;
  std::uint64_t level = supported_feature_level;
};

class raft_replica {
public:
  using commit_handler = std::function<void(const result<committed_ptr>&)>;

  static constexpr std::uint64_t max_gather_ms = 3;

  raft_replica(replica_options options, std::unique_ptr<replicated_log> log)
      : options_{std::move(options)}, log_{std::move(log)} {}

  /// `state` comes from `state_machine::load`.
  status start(const apply_report& state);

  // Call `advance` after any number of these.
  void commit(transaction t, commit_handler done);
  /// `done` gets a null pointer when this member has applied everything that was committed before the call.
  void sync(commit_handler done);
  void receive(const member_id& from, std::string_view frame);
  void disconnected(const member_id& peer);
  void applied(const apply_report& report);
  void tick();
  /// Asks the leader to hand over.
  void request_transfer(const member_id& to);

  /// Sends, appends and applies what is due.
  void advance();
  void fail_all(const error& reason);

  leadership state() const;
  /// Why writes are refused at the moment.
  std::optional<error> refusal() const;
  const std::vector<member>& members() const { return members_; }
  /// The members, and other peers that the log may still need.
  std::vector<member> reachable_peers() const;
  std::vector<peer_state> peers() const;
  bool is_in_log(const member_id& id) const;
  bool is_removed() const;
  /// The next proposal waits for more requests. Call `advance` again after `max_gather_ms`.
  bool is_gathering() const;
  std::size_t waiting() const { return queue_.size() + flight_.requests.size(); }

  /// As `feature_level_in`.
  std::uint64_t feature_level() const { return std::max(stored_level(), previous_feature_level); }
  /// The members that are up and run a release whose level is too low. This member exchanges nothing with them.
  std::vector<member_id> outdated_members() const;
  divergence diverged() const;
  /// The member from which this one must copy the records, because its own differ. Empty while they do not.
  const member_id& copy_source() const { return copy_source_; }
  bool is_alive(const member_id& id) const;
  bool is_connected(const member_id& id) const { return is_alive(id) && peers_.contains(id) && !peers_.at(id).closed; }
  /// Whether a process with this id and another session has greeted this member at or after the time `since`.
  bool has_other_session(const member_id& id, std::uint64_t session, std::uint64_t since) const;

private:
  struct request {
    std::string transaction; ///< empty for a sync
    commit_handler done;
    std::uint64_t since = 0;
  };
  struct proposal_in_flight {
    bool exists = false;
    proposal body; ///< its term is 0 until it is sent
    std::vector<commit_handler> requests, syncs;
    member_id sent_to;
    std::uint64_t since = 0, sent_at = 0;
  };
  struct peer_view {
    std::optional<std::uint64_t> heard; ///< the time of any frame
    std::optional<std::uint64_t> disputed_since;
    std::uint64_t greeted = 0;
    greeting last;
    bool closed = false;   ///< its connection, since the last frame
    bool reported = false; ///< its divergence is in the log
  };

  // replica_proposals.cpp
  void enqueue(std::string encoded, commit_handler done);
  void propose(const log_status& log);
  void take_answers(const apply_report& report);
  void abandon_flight(const std::optional<error>& for_syncs);
  void expire_requests();
  void accept(proposal p);
  void append_accepted(const log_status& log);
  std::string fence_entry(std::uint64_t term) const;

  // replica.cpp
  void send(const member_id& to, std::string frame);
  void start_applying(const log_status& log);
  void announce_commit(const log_status& log);
  void start_copying();
  void lead();
  void hand_over(const member_id& to);

  // replica_agreement.cpp
  std::uint64_t stored_level() const { return level_ ? level_->value.level : 0; }
  bool has_usable_level(const member_id& id) const;
  greeting own_greeting() const;
  void judge_records();
  void report_divergence();
  void raise_level();
  void end_abstention();

  replica_options options_;
  std::unique_ptr<replicated_log> log_;
  std::uint64_t leader_seen_at_ = 0, greeted_at_ = 0, transferred_at_ = 0;
  std::map<member_id, peer_view> peers_;
  hash_comparison hashes_;
  std::optional<std::uint64_t> suspect_since_; ///< this member's records seem to differ from the cluster's
  member_id copy_source_;
  bool abstains_ = false, raising_level_ = false;
  std::uint64_t incomplete_at_ = 0; ///< when some member was last silent

  // What the state machine has reported.
  std::uint64_t applied_index_ = 0, applied_term_ = 0;
  revision head_;
  std::vector<member> members_;
  std::optional<records::stored<leader>> fence_;
  std::optional<records::stored<cluster_level>> level_;
  std::optional<error> apply_problem_;
  bool applying_ = false, caught_up_ = false, needs_copy_ = false;
  std::uint64_t apply_again_at_ = 0, apply_started_at_ = 0;
  std::size_t copies_ = 0;

  // This member's proposals.
  std::deque<request> queue_;
  std::size_t queued_bytes_ = 0;
  proposal_in_flight flight_;
  std::uint64_t sequence_ = 0;
  std::size_t gather_size_ = 0; ///< requests that the next proposal waits for
  std::uint64_t gather_until_ = 0;
  std::optional<std::uint64_t> unsettled_since_; ///< an abandoned proposal may still be committed

  // As the leader.
  std::uint64_t accepting_term_ = 0, announced_commit_ = 0;
  std::uint64_t last_own_entry_ = 0;                ///< the last index that holds no proposal of another member
  std::map<std::uint64_t, std::uint64_t> accepted_; ///< the last sequence of each session in this term
  std::deque<proposal> to_append_;
  successor_choice successors_;
  revision sampled_head_, required_head_; ///< a successor needs the head of the sample before the last
  std::uint64_t head_sampled_at_ = 0;
};

/// The first byte of a frame between two replicas.
namespace frame_kind {
inline constexpr char raft = 'r', proposal = 'p', greeting = 'g', transfer = 't';
}

error outdated_member_error(const member_id& id);

/// Makes the transaction fail with errc::not_leader once another leader has committed its fence.
void add_fence(transaction& t, revision fence);

} // namespace weir::cluster
