// The replica's proposals, and the leader's handling of them.
#include "actors/cluster/consensus/replica.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t max_queued_requests = 10'000, max_queued_bytes = 64U << 20U;
constexpr std::size_t max_encoded_transaction = 24U << 20U, max_proposal_bytes = 1U << 20U;
constexpr std::size_t min_writers_to_gather = 16;
/// A transaction of this size already has the writes of many.
constexpr std::size_t min_gathered_bytes = 8U << 10U;
constexpr std::uint64_t resend_ms = 500, max_unapplied_on_leader = 64;

error no_quorum_error() {
  return fail(errc::no_quorum, "This member cannot reach a majority of the cluster, so it accepts no writes. Use "
                               "another member, or start the members that are down.");
}

std::size_t bytes_of(const proposal& p) {
  std::size_t size = 0;
  for (const auto& t : p.transactions)
    size += t.size();
  return size;
}

bool is_fence_conflict(const error& e) {
  return e.code == errc::conflict
         && e.value == records::describe(table_id::cluster_leader, records::table_of<leader>::encoded_key());
}

} // namespace

void add_fence(transaction& t, revision fence) {
  t.preconditions.insert(t.preconditions.begin(), {table_id::cluster_leader, records::table_of<leader>::encoded_key(),
                                                   precondition::rule::unchanged, fence});
}

std::optional<error> raft_replica::refusal() const {
  if (is_removed())
    return fail(errc::no_quorum, "This node was removed from its cluster and accepts no writes. Use a member.");
  if (suspect_since_)
    return fail(errc::no_quorum, "The records of this member differ from the cluster's, so it accepts no writes until "
                                 "it has copied them again. Use another member.");
  if (apply_problem_)
    return apply_problem_;
  const auto log = log_->state();
  if (log.problem && log.problem->code == errc::disk_full)
    return log.problem;
  const auto now = options_.clock();
  if ((log.leader.empty() && now - leader_seen_at_ > options_.leader_wait_ms)
      || (unsettled_since_ && now - *unsettled_since_ > options_.leader_wait_ms))
    return outdated_members().empty() ? no_quorum_error() : outdated_member_error(outdated_members().front());
  return std::nullopt;
}

void raft_replica::commit(transaction t, commit_handler done) {
  auto has_no_table = [](const mutation& m) { return records::table_name(m.table).empty(); };
  if ((t.mutations.empty() && t.events.empty()) || std::ranges::any_of(t.mutations, has_no_table))
    return done(fail(errc::invalid_argument, "A transaction must contain an event or a mutation of a known table."));
  // The caller may have read the records before the abandoned proposal is applied, and would repeat its work.
  if (unsettled_since_)
    return done(refusal().value_or(fail(errc::overloaded, "An earlier write is not settled yet. Retry.")));
  auto encoded = records::encode_transaction(std::move(t));
  if (encoded.size() > max_encoded_transaction)
    return done(fail(errc::too_large, "The transaction is too large.", std::to_string(encoded.size()),
                     std::to_string(records::max_transaction_bytes)));
  enqueue(std::move(encoded), std::move(done));
}

void raft_replica::sync(commit_handler done) {
  enqueue({}, std::move(done));
}

void raft_replica::enqueue(std::string encoded, commit_handler done) {
  if (const auto refused = refusal())
    return done(*refused);
  if (queue_.size() >= max_queued_requests || queued_bytes_ + encoded.size() > max_queued_bytes)
    return done(fail(errc::overloaded, "Too many transactions are waiting to be committed. Retry later.", {},
                     std::to_string(max_queued_requests)));
  if (encoded.size() >= min_gathered_bytes)
    gather_size_ = 0;
  queued_bytes_ += encoded.size();
  queue_.push_back({std::move(encoded), std::move(done), options_.clock()});
}

bool raft_replica::is_gathering() const {
  return !flight_.exists && queue_.size() < gather_size_ && options_.clock() < gather_until_;
}

void raft_replica::propose(const log_status& log) {
  if (log.leader.empty())
    return;
  const auto now = options_.clock();
  if (!flight_.exists) {
    if ((queue_.empty() && caught_up_ && !unsettled_since_) || is_gathering())
      return;
    flight_ = {true, {0, options_.session, ++sequence_, {}}, {}, {}, {}, now, 0};
    for (std::size_t size = 0; !queue_.empty() && size < max_proposal_bytes; queue_.pop_front()) {
      auto& next = queue_.front();
      size += next.transaction.size();
      queued_bytes_ -= next.transaction.size();
      (next.transaction.empty() ? flight_.syncs : flight_.requests).push_back(std::move(next.done));
      if (!next.transaction.empty())
        flight_.body.transactions.push_back(std::move(next.transaction));
    }
  }
  auto& term = flight_.body.term;
  if (term == 0 || (applied_term_ > term && log.term > term))
    term = log.term;
  else if (term != log.term || (flight_.sent_to == log.leader && now - flight_.sent_at < resend_ms))
    return;
  flight_.sent_to = log.leader;
  flight_.sent_at = now;
  log.is_leader ? accept(flight_.body) : send(log.leader, frame_kind::proposal + records::encode(flight_.body));
}

void raft_replica::take_answers(const apply_report& report) {
  if (!flight_.exists)
    return;
  for (const auto& [sequence, position, outcome] : report.answers) {
    if (sequence != flight_.body.sequence || position >= flight_.requests.size() || !flight_.requests[position])
      continue;
    const auto done = std::exchange(flight_.requests[position], nullptr);
    if (!outcome && is_fence_conflict(outcome.error()))
      done(fail(errc::not_leader, "This member is no longer the leader of the cluster."));
    else
      done(outcome);
  }
  if (report.finished == flight_.body.sequence) {
    // Many writers that have just been answered will soon write again. A small proposal would make them wait.
    gather_size_ = waiting() >= min_writers_to_gather ? waiting() / 2 : 0;
    gather_until_ = options_.clock() + max_gather_ms;
    caught_up_ = true;
    unsettled_since_.reset();
    for (const auto& done : std::exchange(flight_, {}).syncs)
      done(committed_ptr{});
  } else if (report.skipped) {
    abandon_flight(std::nullopt);
  }
}

/// The next proposal settles this one: once it is applied, this one has been applied or never will be.
void raft_replica::abandon_flight(const std::optional<error>& for_syncs) {
  auto flight = std::exchange(flight_, {});
  if (!flight.requests.empty() && !unsettled_since_)
    unsettled_since_ = options_.clock();
  for (const auto& done : flight.requests)
    if (done)
      done(fail(errc::outcome_unknown, "A majority of the cluster did not confirm the write in time, and it may still "
                                       "be applied. Read the record before retrying."));
  for (auto& done : flight.syncs)
    for_syncs ? done(*for_syncs) : queue_.push_front({{}, std::move(done), flight.since});
}

void raft_replica::expire_requests() {
  const auto now = options_.clock();
  const auto refused = refusal();
  auto is_overdue = [&](std::uint64_t since) { return refused || now - since > options_.commit_timeout_ms; };
  if ((!flight_.requests.empty() || !flight_.syncs.empty()) && is_overdue(flight_.since))
    abandon_flight(refused.value_or(no_quorum_error()));
  while (!queue_.empty() && is_overdue(queue_.front().since)) {
    const auto expired = std::move(queue_.front());
    queue_.pop_front();
    queued_bytes_ -= expired.transaction.size();
    expired.done(refused.value_or(no_quorum_error()));
  }
}

void raft_replica::fail_all(const error& reason) {
  abandon_flight(reason);
  queued_bytes_ = 0;
  for (const auto& waiting : std::exchange(queue_, {}))
    waiting.done(reason);
}

void raft_replica::accept(proposal p) {
  const auto log = log_->state();
  if (!log.is_leader || p.term != log.term)
    return;
  if (std::exchange(accepting_term_, log.term) != log.term) {
    accepted_.clear();
    to_append_.clear();
  }
  auto& last = accepted_[p.session];
  if (p.sequence <= last)
    return;
  last = p.sequence;
  std::erase_if(to_append_, [&](const proposal& abandoned) { return abandoned.session == p.session; });
  to_append_.push_back(std::move(p));
}

void raft_replica::append_accepted(const log_status& log) {
  if (!log.is_leader || log.term != accepting_term_)
    to_append_.clear();
  if (to_append_.empty() || log.commit != log.last || log.commit > applied_index_ + max_unapplied_on_leader)
    return;
  entry_body body{options_.wall(), {}};
  for (std::size_t size = 0; !to_append_.empty() && size < max_proposal_bytes; to_append_.pop_front()) {
    size += bytes_of(to_append_.front());
    body.proposals.push_back(std::move(to_append_.front()));
  }
  if (!log_->append(records::encode(body))) // during a transfer, which may fail
    to_append_.insert(to_append_.begin(), body.proposals.begin(), body.proposals.end());
  else if (body.proposals.size() == 1 && body.proposals.front().session == options_.session)
    last_own_entry_ = log.last + 1;
}

/// As the first entry of the term, the fence precedes everything that a deposed leader may forward to this one.
std::string raft_replica::fence_entry(std::uint64_t term) const {
  const auto now = options_.wall();
  records::transaction_builder t;
  t.put(leader{options_.self, term, now});
  t.say(event_kind::leader_elected, options_.self, {}, {records::fact("term", term)});
  return records::encode(entry_body{now, {{term, 0, 0, {records::encode_transaction(t.take())}}}});
}

} // namespace weir::cluster
