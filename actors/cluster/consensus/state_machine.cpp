#include "actors/cluster/consensus/state_machine.hpp"

#include "storage/replication/transaction_codec.hpp"

namespace weir::cluster {

struct state_machine::step {
  enum class kind : std::uint8_t { transaction, end_of_proposal, end_of_entry };
  kind is = kind::transaction;
  bool own = false;
  std::uint64_t sequence = 0;
  std::size_t position = 0;
  std::uint64_t term = 0;
};

apply_report state_machine::load() {
  return apply({});
}

status state_machine::read_position() {
  WEIR_TRY(const auto stored, store_->snapshot()->find<log_position>(log_position::key));
  if (stored && std::pair{stored->value.index - 1, stored->value.done} > std::pair{index_, done_}) {
    index_ = stored->value.index - 1;
    done_ = stored->value.done;
  }
  if (const auto head = store_->head(); head.value > 0) {
    WEIR_TRY(const auto last, store_->read_log(revision{head.value - 1}, {1, 1}));
    if (!last.empty())
      time_ = last.back()->time;
  }
  position_is_stale_ = false;
  return {};
}

apply_report state_machine::apply(const apply_job& job) {
  apply_report report;
  if (const auto read = position_is_stale_ ? read_position() : status{}; !read) {
    report.problem = read.error();
    finish(report);
    return report;
  }
  if (job.snapshot.index > index_ && store_->head() >= job.snapshot.head) {
    index_ = job.snapshot.index;
    done_ = 0;
    report.skipped = true;
  }
  std::vector<step> steps;
  std::shared_ptr<records::transaction_group> group;
  auto next = index_ + 1;
  for (const auto& entry : job.entries) {
    if (entry.index != next)
      continue;
    if (!group)
      group = store_->begin_group();
    if (const auto planned = plan(entry, *group, steps); !planned) {
      report.problem = planned.error();
      break;
    }
    ++next;
  }
  if (group)
    settle(steps, store_->journal_group(*group), report);
  finish(report);
  return report;
}

/// A transaction's time is the leader's, but never before that of the previous revision: the leaders' clocks differ.
status state_machine::plan(const log_entry& entry, records::transaction_group& group, std::vector<step>& steps) const {
  entry_body body;
  if (!entry.data.empty()) {
    WEIR_TRY(body, records::decode<entry_body>(entry.data));
  }
  const auto skip = entry.index == index_ + 1 ? done_ : 0;
  std::uint64_t count = 0;
  for (const auto& p : body.proposals) {
    const bool own = p.session == session_;
    for (std::size_t i = 0; i < p.transactions.size(); ++i) {
      if (++count <= skip)
        continue;
      WEIR_TRY(auto t, records::decode_transaction(p.transactions[i]));
      t.mutations.push_back(
          {table_id::cluster_state, log_position::key, records::encode(log_position{entry.index, count})});
      records::mark_replicated(t);
      group.add(std::move(t), std::max(time_, body.time));
      steps.push_back({step::kind::transaction, own, p.sequence, i, entry.term});
    }
    steps.push_back({step::kind::end_of_proposal, own, p.sequence, 0, entry.term});
  }
  steps.push_back({step::kind::end_of_entry, false, 0, 0, entry.term});
  return {};
}

void state_machine::settle(const std::vector<step>& steps, std::vector<result<committed_ptr>> outcomes,
                           apply_report& report) {
  auto outcome = outcomes.begin();
  for (const auto& s : steps) {
    if (s.is == step::kind::end_of_entry) {
      ++index_;
      term_ = s.term;
      done_ = 0;
    } else if (s.is == step::kind::end_of_proposal) {
      if (s.own)
        report.finished = s.sequence;
    } else {
      auto& answer = *outcome++;
      if (!answer && !records::is_deterministic(answer.error())) {
        report.problem = answer.error();
        return;
      }
      ++done_;
      if (answer) {
        time_ = (*answer)->time;
        report.committed.push_back(*answer);
      }
      if (s.own)
        report.answers.push_back({s.sequence, s.position, std::move(answer)});
    }
  }
}

apply_report state_machine::copy(const records::copy_page& page) {
  const auto before = store_->head();
  auto replayed = records::replay_journal(*store_, page);
  position_is_stale_ = members_are_stale_ = true;
  auto report = apply({});
  report.skipped = report.head != before;
  if (replayed)
    report.committed = *std::move(replayed);
  else
    report.problem = replayed.error();
  return report;
}

void state_machine::finish(apply_report& report) {
  report.index = index_;
  report.term = term_;
  report.between_entries = done_ == 0 && !position_is_stale_;
  report.head = store_->head();
  for (const auto& entry : report.committed)
    for (const auto& m : entry->mutations)
      members_are_stale_ |= m.table == table_id::cluster_members || m.table == table_id::cluster_leader;
  if (!members_are_stale_)
    return;
  const auto newest = store_->snapshot();
  const auto members = newest->list<member>();
  const auto fence = newest->find<leader>(records::table_of<leader>::key());
  if (!members || !fence) {
    report.problem = members ? fence.error() : members.error();
    return;
  }
  members_are_stale_ = false;
  report.fence = *fence;
  report.members.emplace();
  for (const auto& m : *members)
    report.members->push_back(m.value);
}

} // namespace weir::cluster
