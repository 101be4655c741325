// What the replica concludes from the other members' greetings: divergence, the feature level, and when to vote.
#include "actors/cluster/consensus/replica.hpp"
#include "messages/support/log.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::cluster {

namespace {

/// Several rounds of greetings, so that every member that is up has been compared with every other.
constexpr std::uint64_t verdict_delay_ms = 1'500, report_delay_ms = 750;
/// Lets the members whose logs can be trusted elect a leader first.
constexpr std::uint64_t abstention_ms = 3'000;

} // namespace

/// The stored level vouches for every member. In a cluster that was stopped below the previous level, only a member's
/// greeting shows that it can read what this one writes.
bool raft_replica::has_usable_level(const member_id& id) const {
  const auto peer = peers_.find(id);
  return std::max(stored_level(), peer == peers_.end() ? 0 : peer->second.last.level) >= previous_feature_level;
}

greeting raft_replica::own_greeting() const {
  greeting own{head_, options_.level, options_.session};
  hashes_.describe(own);
  own.suspect = suspect_since_.has_value();
  own.stalled = apply_problem_.has_value();
  return own;
}

void raft_replica::judge_records() {
  if (!copy_source_.empty())
    return;
  const auto now = options_.clock();
  const auto verdict = hashes_.judge(log_->state().leader);
  if (verdict.outranked_by.empty())
    suspect_since_.reset();
  else if (!suspect_since_)
    suspect_since_ = now;
  else if (verdict.is_final && now - *suspect_since_ >= verdict_delay_ms)
    copy_source_ = verdict.outranked_by;
}

divergence raft_replica::diverged() const {
  divergence found;
  for (const auto& [id, peer] : peers_)
    if (peer.disputed_since && options_.clock() - *peer.disputed_since >= report_delay_ms)
      found.members.push_back(id);
  return found;
}

/// A difference is reported after a delay, because at first neither side knows which one the majority has.
void raft_replica::report_divergence() {
  peers_.try_emplace(options_.self);
  for (auto& [id, peer] : peers_) {
    if (suspect_since_ ? id == options_.self : hashes_.is_in_dispute(id)) {
      peer.disputed_since = peer.disputed_since.value_or(options_.clock());
    } else {
      peer.disputed_since.reset();
      peer.reported = false;
    }
  }
  for (const auto& id : diverged().members) {
    const auto m = std::ranges::find(members_, id, &member::id);
    if (m == members_.end() || !state().leading || std::exchange(peers_[id].reported, true))
      continue;
    records::transaction_builder t;
    t.say(event_kind::member_diverged, id, {}, {records::fact("name", m->name)});
    commit(t.take(), [this, id](const result<committed_ptr>& outcome) { peers_[id].reported = outcome.ok(); });
  }
}

/// The admission of a member with a lower level writes the record too, so this transaction cannot pass it.
void raft_replica::raise_level() {
  auto supported = options_.level;
  for (const auto& m : members_)
    if (m.id != options_.self)
      supported = std::min(supported, is_alive(m.id) ? peers_[m.id].last.level : 0);
  if (supported <= stored_level() || std::exchange(raising_level_, true))
    return;
  records::transaction_builder t;
  level_ ? t.update(*level_, cluster_level{supported}) : t.create(cluster_level{supported});
  t.say(event_kind::member_changed, options_.self); // wakes the services that wait for the level
  commit(t.take(), [this](const result<committed_ptr>& raised) {
    raising_level_ = false;
    if (!raised)
      spdlog::debug("cannot raise the feature level, will retry: {}", to_string(raised.error()));
  });
}

void raft_replica::end_abstention() {
  const auto now = options_.clock();
  const auto& known = options_.known_members;
  if (!std::ranges::all_of(known, [this](const member& m) { return is_alive(m.id); }))
    incomplete_at_ = now;
  if (abstains_ && (caught_up_ || now - std::max(incomplete_at_, leader_seen_at_) >= abstention_ms)) {
    abstains_ = false;
    log_->abstain(false);
  }
}

bool raft_replica::has_other_session(const member_id& id, std::uint64_t session, std::uint64_t since) const {
  const auto peer = peers_.find(id);
  return peer != peers_.end() && peer->second.greeted >= since && peer->second.last.session != session;
}

} // namespace weir::cluster
