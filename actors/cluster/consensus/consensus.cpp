#include "actors/cluster/consensus/consensus.hpp"

#include "actors/cluster/consensus/feature_gate.hpp"
#include "actors/cluster/consensus/peer_rules.hpp"
#include "actors/model/credentials/operator_credentials.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/records/transaction_builder.hpp"

#include <caf/typed_response_promise.hpp>

#include <set>

namespace weir::cluster {

namespace {

constexpr std::uint64_t change_timeout_ms = 10'000, member_check_interval_ms = 1'000;
/// The last greetings of a process that has ended arrive before the first of these times, and a running one greets
/// several times before the second.
constexpr std::uint64_t duplicate_from_ms = 250, duplicate_until_ms = 750;

class consensus_state {
public:
  explicit consensus_state(consensus_service::pointer self) : self_{self} {}
  static constexpr const char* name = "consensus";
  using done_promise = caf::typed_response_promise<nothing>;

  void configure(consensus_parts given) {
    parts = std::move(given);
    parts.options.send = [this](const member_id& to, std::string frame) {
      parts.transport->send(to, std::move(frame));
    };
    parts.options.apply = [this](apply_job job) { self_->send(parts.applier, std::move(job)); };
    parts.options.copy_journal = [this](const member_id& from) { self_->send(parts.applier, copy_job{from}); };
    core.emplace(parts.options, parts.make_log());
  }

  status start() {
    WEIR_CHECK(core->start(parts.loaded));
    started_ = true;
    checked_at_ = parts.options.clock();
    tick();
    return {};
  }

  void stop(const caf::error& reason) {
    core->fail_all(fail(errc::shutting_down, "The node is stopping."));
    core.reset();
    parts = {};
    listeners_.clear();
    conditions_.clear();
    self_->quit(reason);
  }

  /// Advances after the messages that are already in the mailbox, so that their transactions form one proposal.
  void schedule_advance() {
    if (!std::exchange(advance_scheduled_, true))
      self_->send(consensus_service{self_}, atom::flush_v);
  }

  void advance() {
    advance_scheduled_ = false;
    if (!started_)
      return;
    core->advance();
    if (const bool gathering = core->is_gathering(); !std::exchange(gathering_, gathering) && gathering)
      self_->delayed_send(consensus_service{self_}, std::chrono::milliseconds{raft_replica::max_gather_ms},
                          atom::flush_v);
    publish_leadership();
  }

  void tick() {
    if (!started_)
      return;
    core->tick();
    publish_members();
    advance();
    report_refusal();
    report_agreement();
    check_membership();
    std::erase_if(conditions_, [](auto& is_answered) { return is_answered(); });
    self_->delayed_send(consensus_service{self_}, parts.tick_interval, atom::wake_v);
  }

  void receive(const peer_frame& frame) {
    if (!started_)
      return;
    frame.data ? core->receive(frame.from, *frame.data) : core->disconnected(frame.from);
    advance();
  }

  void applied(const apply_report& report) {
    ++groups_;
    core->applied(report);
    if (report.members)
      publish_members();
    schedule_advance();
  }

  void submit(transaction t, raft_replica::commit_handler done) {
    if (const auto prepared = parts.before_commit(t); !prepared)
      return done(prepared.error());
    if (const auto allowed = restrict_to_level(t, core->feature_level()); !allowed) {
      if (refused_formats_.insert(allowed.error().value).second)
        spdlog::warn("cluster: {}", to_string(allowed.error()));
      return done(allowed.error());
    }
    core->commit(std::move(t), std::move(done));
    schedule_advance();
  }

  caf::result<committed_ptr> commit(transaction t) {
    auto answer = self_->make_response_promise<committed_ptr>();
    submit(std::move(t), [answer](const result<committed_ptr>& outcome) mutable {
      outcome ? answer.deliver(*outcome) : answer.deliver(to_caf(outcome.error()));
    });
    return answer;
  }

  caf::result<batch_outcomes> commit(commit_batch batch) {
    struct progress {
      caf::typed_response_promise<batch_outcomes> answer;
      batch_outcomes outcomes;
      std::size_t left;
    };
    const auto count = batch.items.size();
    if (count == 0)
      return batch_outcomes{};
    const auto shared = std::make_shared<progress>(
        progress{self_->make_response_promise<batch_outcomes>(), {std::vector<status>(count)}, count});
    auto answer = shared->answer;
    for (std::size_t i = 0; i < count; ++i)
      submit(std::move(batch.items[i]), [shared, i](const result<committed_ptr>& outcome) {
        if (!outcome)
          shared->outcomes.items[i] = outcome.error();
        if (--shared->left == 0)
          shared->answer.deliver(std::move(shared->outcomes));
      });
    return answer;
  }

  caf::result<nothing> sync() {
    auto answer = self_->make_response_promise<nothing>();
    core->sync([answer](const result<committed_ptr>& outcome) mutable {
      outcome ? answer.deliver(nothing{}) : answer.deliver(to_caf(outcome.error()));
    });
    schedule_advance();
    return answer;
  }

  caf::result<nothing> ready() {
    if (published_.caught_up)
      return nothing{};
    return ready_waiters_.emplace_back(self_->make_response_promise<nothing>());
  }

  caf::result<nothing> add(member added) {
    added.joined = parts.options.wall();
    records::transaction_builder t;
    t.create(added).say(event_kind::member_joined, added.id, {}, {records::fact("name", added.name)});
    return change_members(t.take(), added.id, true);
  }

  caf::result<nothing> remove(const member_id& id) {
    const auto state = parts.records->snapshot();
    const auto stored = state->get<member>(id);
    if (!stored)
      return to_caf(fail(errc::not_found, "The cluster has no such member.", id));
    records::transaction_builder t;
    if (const auto kept = require_majority_without(core->peers(), id, t); !kept)
      return to_caf(kept.error());
    t.remove(*stored).say(event_kind::member_removed, id, {}, {records::fact("name", stored->value.name)});
    if (const auto ended = credentials::end_token_of_member(*state, id, t); !ended)
      return to_caf(ended.error());
    return change_members(t.take(), id, false);
  }

  caf::result<nothing> transfer(member_id to) {
    if (const auto refused = core->refusal())
      return to_caf(*refused);
    const auto target = choose_leader(core->peers(), to);
    if (!target)
      return to_caf(target.error());
    to = *target;
    auto answer = self_->make_response_promise<nothing>();
    auto has_moved = [this, to, asked_at = std::uint64_t{0}]() mutable {
      const auto fence = parts.records->snapshot()->get<leader>(records::table_of<leader>::key());
      if (core->state().leader == to)
        return fence && fence->value.id == to;
      if (parts.options.clock() - asked_at >= 1000) {
        asked_at = parts.options.clock();
        core->request_transfer(to);
      }
      return false;
    };
    answer_when(answer, has_moved, "The leadership was not transferred in time. Check that the member is up.");
    return answer;
  }

  caf::result<peer_reply> answer_member_check(const peer_request& request) {
    const auto& members = core->members();
    if (std::ranges::count(parts.retired, request.from) > 0
        && std::ranges::count(members, request.from, &member::id) == 0)
      return peer_reply{std::string{member_check::retired}};
    if (std::ranges::count(members, request.from, &member::id) == 0)
      return confirm_removal(request.from);
    if (!core->is_connected(request.from))
      return peer_reply{};
    auto answer = self_->make_response_promise<peer_reply>();
    const auto session = std::strtoull(request.body.c_str(), nullptr, 10);
    conditions_.emplace_back([this, answer, from = request.from, session, asked = parts.options.clock()]() mutable {
      const bool is_duplicate = core->has_other_session(from, session, asked + duplicate_from_ms);
      if (!is_duplicate && parts.options.clock() < asked + duplicate_until_ms)
        return false;
      if (is_duplicate)
        spdlog::warn("cluster: a second process runs with the folder of the member {}, and is told to stop", from);
      answer.deliver(peer_reply{std::string{is_duplicate ? member_check::duplicate : ""}});
      return true;
    });
    return answer;
  }

  caf::result<nothing> await(await_peers request) {
    auto answer = self_->make_response_promise<nothing>();
    auto holds = [this, request] { return are_peers_ready(core->peers(), parts.options.self, request.max_voters); };
    answer_when(answer, holds, "The other members did not respond in time.");
    return answer;
  }

  status clean() {
    if (!core->is_removed())
      return fail(errc::precondition, "The Raft log of a member cannot be deleted. Remove the member first.");
    started_ = false;
    core->fail_all(*core->refusal());
    parts.options.known_members.clear();
    core.emplace(parts.options, parts.make_log());
    return parts.delete_log();
  }

  void subscribe(const leadership_listener& listener) {
    self_->monitor(listener);
    self_->send(listeners_.emplace_back(listener), published_);
  }
  void unsubscribe(const caf::actor_addr& gone) {
    std::erase_if(listeners_, [&](const leadership_listener& l) { return l.address() == gone; });
  }

  record_store_status figures() const {
    const auto head = parts.records->head();
    return {head, parts.records->oldest(), core->waiting(), groups_, head.value - parts.loaded.head.value};
  }

  consensus_parts parts;
  std::optional<raft_replica> core;

private:
  /// This member may only lag behind the other's joining, so it first applies all that is committed.
  caf::result<peer_reply> confirm_removal(const member_id& id) {
    constexpr std::size_t max_waiting = 64; // any peer may ask
    if (!started_ || core->is_removed() || core->waiting() >= max_waiting)
      return peer_reply{};
    auto answer = self_->make_response_promise<peer_reply>();
    core->sync([answer, id, records = parts.records](const result<committed_ptr>& synced) mutable {
      const auto found = records->snapshot()->find<member>(id);
      answer.deliver(peer_reply{std::string{synced && found && !*found ? member_check::removed : ""}});
    });
    schedule_advance();
    return answer;
  }

  /// Answers when the record is committed and the log's configuration has followed it.
  done_promise change_members(transaction t, const member_id& id, bool present) {
    auto answer = self_->make_response_promise<nothing>();
    submit(std::move(t), [this, answer, id, present](const result<committed_ptr>& outcome) mutable {
      if (!outcome)
        return static_cast<void>(answer.deliver(to_caf(outcome.error())));
      auto has_followed = [this, id, present] { return id == parts.options.self || core->is_in_log(id) == present; };
      answer_when(answer, has_followed, "The change is committed, but the Raft group has not followed it yet.");
    });
    return answer;
  }

  void answer_when(done_promise answer, std::function<bool()> holds, const char* timeout_message) {
    conditions_.emplace_back([this, answer, holds = std::move(holds), timeout_message,
                              deadline = parts.options.clock() + change_timeout_ms]() mutable {
      if (holds())
        answer.deliver(nothing{});
      else if (parts.options.clock() > deadline)
        answer.deliver(to_caf(fail(errc::timeout, timeout_message)));
      else
        return false;
      return true;
    });
  }

  void publish_members() {
    auto reachable = core->reachable_peers();
    const bool caught_up = core->state().caught_up;
    if (reachable == reachable_ && caught_up == members_published_ && core->members().size() == member_count_)
      return;
    reachable_ = std::move(reachable);
    members_published_ = caught_up;
    member_count_ = core->members().size();
    parts.transport->set_members(reachable_);
    parts.on_members(reachable_, caught_up ? &core->members() : nullptr);
  }

  void publish_leadership() {
    const auto now = core->state();
    if (now == published_)
      return;
    if (now.leader != published_.leader)
      spdlog::info("cluster: the leader is {}", now.leader.empty() ? "unknown" : now.leader);
    published_ = now;
    if (now.caught_up) {
      parts.on_caught_up();
      for (auto& waiter : std::exchange(ready_waiters_, {}))
        waiter.deliver(nothing{});
    }
    for (const auto& listener : listeners_)
      self_->send(listener, now);
  }

  void report_refusal() {
    const auto refused = core->refusal();
    if (const auto text = refused ? to_string(*refused) : std::string{}; std::exchange(refusal_, text) != text)
      refused ? spdlog::warn("cluster: {}", text) : spdlog::info("cluster: this member accepts writes again");
  }

  void report_agreement() {
    if (const auto level = core->feature_level(); std::exchange(level_, level) != level)
      spdlog::info("cluster: the feature level is {}; this member supports {}", level, supported_feature_level);
    if (auto now = core->outdated_members(); now != outdated_) {
      for (const auto& id : now)
        spdlog::error("cluster: {}", to_string(outdated_member_error(id)));
      outdated_ = std::move(now);
    }
    if (auto now = core->diverged(); now != divergence_) {
      for (const auto& id : now.members)
        spdlog::error("cluster: the records of the member {} differ from the cluster's", id);
      divergence_ = std::move(now);
      parts.on_divergence(divergence_);
    }
    if (!core->copy_source().empty())
      parts.on_diverged(core->copy_source());
  }

  /// A member that has recovered the cluster, or that hears a copy of this one, is silent towards this one.
  void check_membership() {
    const auto now = parts.options.clock();
    if (now - checked_at_ < member_check_interval_ms)
      return;
    checked_at_ = now;
    if (core->is_removed() && core->state().caught_up && parts.on_removed)
      parts.on_removed();
    for (const auto& peer : reachable_)
      if (!core->is_alive(peer.id) && !core->is_removed())
        parts.check_membership(peer.id);
  }

  consensus_service::pointer self_;
  std::uint64_t level_ = 0, checked_at_ = 0;
  std::vector<member_id> outdated_;
  divergence divergence_;
  std::set<std::string> refused_formats_; ///< the tables about which the log has a warning
  bool started_ = false, gathering_ = false, advance_scheduled_ = false, members_published_ = false;
  leadership published_;
  std::vector<member> reachable_;
  std::size_t member_count_ = 0;
  std::string refusal_;
  std::uint64_t groups_ = 0;
  std::vector<leadership_listener> listeners_;
  std::vector<done_promise> ready_waiters_;
  std::vector<std::function<bool()>> conditions_; ///< each returns true when it has answered its request
};

consensus_service::behavior_type consensus(self_of<consensus_service, consensus_state> self, consensus_parts parts) {
  prepare(self);
  auto* state = &self->state;
  state->configure(std::move(parts));
  self->set_exit_handler([state](const caf::exit_msg& exit) { state->stop(exit.reason); });
  self->set_down_handler([state](const caf::down_msg& down) { state->unsubscribe(down.source); });
  return {
      [state](const peer_frame& frame) { state->receive(frame); },
      [state](atom::commit, transaction& t) { return state->commit(std::move(t)); },
      [state](commit_batch& batch) { return state->commit(std::move(batch)); },
      [state](const apply_report& report) { state->applied(report); },
      [state](const peer_request& request) { return state->answer_member_check(request); },
      [state](atom::flush) { state->advance(); },
      [state](atom::wake) { state->tick(); },
      [state](atom::start) { return reply(state->start()); },
      [state](atom::status) { return state->figures(); },
      [state, self](const fold_log& request) { self->send(state->parts.compactor, request); },
      [state](wait_until_ready) { return state->ready(); },
      [state](log_pin& request) { return state->commit(std::move(request)); },
      [state](log_unpin& request) { return state->commit(std::move(request)); },
      [state](const add_peer& request) { return state->add(request.member); },
      [state](const remove_peer& request) { return state->remove(request.id); },
      [state](get_state) { return shared_state{state->parts.records->snapshot()}; },
      [state](get_leader) { return state->core->state(); },
      [state](wait_for_sync) { return state->sync(); },
      [state](clean_log) { return reply(state->clean()); },
      [state](await_peers request) { return state->await(request); },
      [state](get_peers) { return peer_set{state->core->peers()}; },
      [state](const transfer_leadership& request) { return state->transfer(request.to); },
      [state](const watch_leadership& request) { state->subscribe(request.listener); },
  };
}

} // namespace

consensus_service spawn_consensus(caf::actor_system& system, consensus_parts parts) {
  return system.spawn<caf::detached>(consensus, std::move(parts));
}

} // namespace weir::cluster
