// The replica's view of the members, the pacing of the state machine, and the duties of the leader.
#include "actors/cluster/consensus/replica.hpp"

namespace weir::cluster {

namespace {

constexpr std::uint64_t greeting_interval_ms = 200, alive_ms = 2'000;
constexpr std::uint64_t apply_retry_ms = 500, copy_without_leader_ms = 1'000, transfer_interval_ms = 1'000;
constexpr std::uint64_t busy_apply_interval_ms = 25, busy_apply_entries = 16;
constexpr std::uint64_t head_sample_interval_ms = 2'000;
constexpr std::size_t max_apply_bytes = 1U << 20U;

bool has_member(const std::vector<member>& members, const member_id& id) {
  return std::ranges::find(members, id, &member::id) != members.end();
}

} // namespace

error outdated_member_error(const member_id& id) {
  return fail(errc::no_quorum,
              "A member runs a release that is too old to share a cluster with this one. Stop all members, upgrade "
              "them, and start them again.",
              id);
}

status raft_replica::start(const apply_report& state) {
  if (state.problem)
    return *state.problem;
  leader_seen_at_ = options_.clock();
  applied(state);
  const bool is_alone = options_.known_members.size() == 1;
  abstains_ = options_.abstains && !is_alone;
  log_->abstain(abstains_);
  WEIR_CHECK(log_->start({[this](const member_id& to, const std::string& m) { send(to, frame_kind::raft + m); },
                          [this](std::uint64_t term) { return fence_entry(term); }}));
  if (is_alone && head_ < log_->state().snapshot.head)
    return fail(errc::precondition, "The records are older than the Raft log, and no other member has the rest. Run "
                                    "`weir cluster recover-majority` to continue from them.");
  return {};
}

void raft_replica::receive(const member_id& from, std::string_view frame) {
  if (frame.empty())
    return;
  const auto body = frame.substr(1);
  auto& peer = peers_[from];
  if (frame.front() == frame_kind::greeting) {
    peer.greeted = options_.clock();
    peer.last = greeting::decode(body);
  }
  if (!has_usable_level(from))
    return;
  peer.heard = options_.clock();
  peer.closed = false;
  if (frame.front() == frame_kind::raft) {
    log_->receive(from, body);
  } else if (frame.front() == frame_kind::greeting) {
    if (has_member(members_, from))
      hashes_.heard(from, peer.last);
    judge_records();
  } else if (frame.front() == frame_kind::transfer) {
    hand_over(member_id{body});
  } else if (frame.front() == frame_kind::proposal) {
    if (auto p = records::decode<proposal>(body))
      accept(*std::move(p));
  }
}

void raft_replica::send(const member_id& to, std::string frame) {
  if (has_usable_level(to))
    options_.send(to, std::move(frame));
}

std::vector<member_id> raft_replica::outdated_members() const {
  std::vector<member_id> found;
  for (const auto& [id, peer] : peers_)
    if (peer.greeted != 0 && options_.clock() - peer.greeted < alive_ms && !has_usable_level(id))
      found.push_back(id);
  return found;
}

void raft_replica::disconnected(const member_id& peer) {
  peers_[peer].closed = true;
  log_->disconnected(peer);
}

void raft_replica::applied(const apply_report& report) {
  applying_ = false;
  const bool advanced = report.head != head_ || report.index != applied_index_;
  apply_again_at_ = advanced && !report.problem ? 0 : options_.clock() + apply_retry_ms;
  applied_index_ = report.index;
  applied_term_ = std::max(applied_term_, report.term);
  head_ = report.head;
  apply_problem_ = report.problem;
  needs_copy_ = report.needs_copy;
  if (report.between_entries)
    log_->applied({report.index, report.head});
  if (report.members) {
    members_ = *report.members;
    fence_ = report.fence;
    level_ = report.level;
    hashes_.set_members(members_);
  }
  hashes_.applied(report);
  take_answers(report);
}

void raft_replica::tick() {
  log_->tick();
  const auto now = options_.clock();
  if (now - greeted_at_ >= greeting_interval_ms) {
    greeted_at_ = now;
    const auto frame = frame_kind::greeting + own_greeting().encode();
    // An outdated member would copy the journal of a member whose head is later than its own.
    const auto without_head = frame_kind::greeting + greeting{{}, options_.level, options_.session}.encode();
    for (const auto& peer : reachable_peers())
      if (peer.id != options_.self)
        options_.send(peer.id, has_usable_level(peer.id) ? frame : without_head);
  }
  judge_records();
  report_divergence();
  end_abstention();
  if (log_->state().is_leader)
    lead();
  else
    successors_ = {};
  expire_requests();
}

void raft_replica::advance() {
  auto log = log_->state();
  if (!log.leader.empty())
    leader_seen_at_ = options_.clock();
  propose(log);
  append_accepted(log);
  log = log_->state();
  start_applying(log);
  announce_commit(log);
}

/// The next entry carries the commit index, so it needs no message of its own unless another member waits for it.
void raft_replica::announce_commit(const log_status& log) {
  const bool next_entry_follows = log.last == last_own_entry_ && !queue_.empty();
  if (log.is_leader && log.commit == log.last && !next_entry_follows
      && std::exchange(announced_commit_, log.commit) != log.commit)
    log_->announce_commit();
}

void raft_replica::start_applying(const log_status& log) {
  const auto now = options_.clock();
  if (applying_ || (apply_problem_ && now < apply_again_at_))
    return;
  const bool behind_snapshot = log.snapshot.index > applied_index_;
  if (!needs_copy_ && (behind_snapshot ? head_ >= log.snapshot.head : log.commit > applied_index_)) {
    // While more entries arrive and nothing here waits for them, several share one sync of the journal.
    if (!log.is_leader && !flight_.exists && log.last > log.commit && now - apply_started_at_ < busy_apply_interval_ms
        && log.commit - applied_index_ < busy_apply_entries)
      return;
    applying_ = true;
    apply_started_at_ = now;
    options_.apply({log.snapshot, log_->read(std::max(applied_index_, log.snapshot.index) + 1, max_apply_bytes)});
  } else if (needs_copy_ || behind_snapshot || now - leader_seen_at_ > copy_without_leader_ms) {
    // The last case is for a leader that joined while this member was down, and so is a stranger to it.
    start_copying();
  }
}

void raft_replica::start_copying() {
  std::vector<member_id> ahead;
  for (const auto& [id, peer] : peers_)
    if (peer.last.head > head_ && is_alive(id) && !hashes_.is_in_dispute(id))
      ahead.push_back(id);
  if (ahead.empty() || options_.clock() < apply_again_at_)
    return;
  applying_ = true;
  options_.copy_journal(ahead[copies_++ % ahead.size()]);
}

void raft_replica::lead() {
  const auto self = std::ranges::find(members_, options_.self, &member::id);
  if (state().leading) {
    log_->reconfigure(members_);
    raise_level();
  }
  const auto now = options_.clock();
  if (now - head_sampled_at_ >= head_sample_interval_ms) {
    head_sampled_at_ = now;
    required_head_ = std::exchange(sampled_head_, head_);
  }
  const bool can_lead = self != members_.end() && !apply_problem_ && !suspect_since_;
  // A transfer to a member that does not keep up would fail, and each attempt holds up the writes.
  const auto keeps_up = [&](const greeting& g) { return !g.stalled && (!can_lead || g.head >= required_head_); };
  std::vector<member> voters;
  for (auto& peer : peers())
    if (peer.voter && peer.alive && peer.member.id != options_.self && keeps_up(peers_[peer.member.id].last))
      voters.push_back(std::move(peer.member));
  static const ability_reports no_reports;
  const auto reports = options_.abilities ? options_.abilities() : nullptr;
  const auto successor = successors_.choose(can_lead ? &*self : nullptr, voters, reports ? *reports : no_reports, now);
  if (!successor.empty() && now - transferred_at_ >= transfer_interval_ms)
    hand_over(successor);
}

void raft_replica::hand_over(const member_id& to) {
  if (is_alive(to) && log_->transfer(to)) // no write is accepted during the attempt
    transferred_at_ = options_.clock();
}

void raft_replica::request_transfer(const member_id& to) {
  if (const auto log = log_->state(); log.is_leader)
    hand_over(to);
  else if (!log.leader.empty())
    send(log.leader, frame_kind::transfer + to);
}

leadership raft_replica::state() const {
  const auto log = log_->state();
  const bool leading = log.is_leader && fence_ && fence_->value.id == options_.self && fence_->value.term == log.term;
  return {is_removed() ? member_id{} : log.leader, leading, caught_up_, leading ? fence_->rev : revision{}};
}

bool raft_replica::is_removed() const {
  return !has_member(caught_up_ ? members_ : options_.known_members, options_.self);
}

bool raft_replica::is_alive(const member_id& id) const {
  const auto peer = peers_.find(id);
  return id == options_.self
         || (peer != peers_.end() && peer->second.heard && options_.clock() - *peer->second.heard < alive_ms);
}

bool raft_replica::is_in_log(const member_id& id) const {
  const auto servers = log_->servers();
  return std::ranges::find(servers, id, &log_server::id) != servers.end();
}

std::vector<member> raft_replica::reachable_peers() const {
  auto all = caught_up_ ? std::vector<member>{} : options_.known_members;
  for (const auto& m : members_)
    if (!has_member(all, m.id))
      all.push_back(m);
  for (const auto& server : log_->servers())
    if (!has_member(all, server.id))
      all.emplace_back().id = server.id;
  return all;
}

std::vector<peer_state> raft_replica::peers() const {
  const auto leader_id = state().leader;
  const auto servers = log_->servers();
  std::vector<peer_state> all;
  all.reserve(members_.size());
  for (const auto& m : members_)
    all.push_back(
        {m, m.id == leader_id, std::ranges::find(servers, log_server{m.id, true}) != servers.end(), is_alive(m.id)});
  return all;
}

} // namespace weir::cluster
