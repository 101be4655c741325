#include "actors/cluster/consensus/state_machine.hpp"

#include "actors/cluster/consensus/copy_target.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/replication/older_version.hpp"

namespace weir::cluster {

namespace {

/// Enough to compare this member with one that was rolled back to a recent copy. Older ones compare as they catch up.
constexpr std::uint64_t hashes_loaded = 1024;

/// The result is never 0.
std::uint64_t next_running_hash(const log_position& at, revision rev, std::string_view transaction) {
  records::wire_writer out;
  for (const auto number : {at.hash, at.index, at.done, rev.value})
    out.number(number);
  out.string(transaction);
  const auto digest = sha2_256(as_bytes(out.take()));
  std::uint64_t hash = 0;
  for (std::size_t i = 0; i < sizeof hash; ++i)
    hash = hash << 8U | digest[i];
  return hash | 1U;
}

template <class Record>
std::optional<Record> state_record_in(const std::vector<mutation>& mutations) {
  for (auto m = mutations.rbegin(); m != mutations.rend(); ++m)
    if (m->table == table_id::cluster_state && m->key == Record::key && m->value)
      return records::decode<Record>(*m->value).value_or({});
  return std::nullopt;
}

void add_running_hashes(const std::vector<committed_ptr>& entries, std::vector<revision_hash>& hashes) {
  for (const auto& entry : entries)
    if (const auto position = state_record_in<log_position>(entry->mutations); position && position->hash != 0)
      hashes.push_back({entry->rev, position->hash});
}

/// The oldest logs have no running hash. It begins where the record of the level first leaves its default, and a replay
/// must begin it at the same place as the members that have applied those entries.
bool begins_hashing(const cluster_level& stored) {
  return stored.level != cluster_level{}.level;
}

} // namespace

result<revision_hash> running_hash_at(const records::record_store& store, revision at) {
  WEIR_TRY(const auto state, store.view_at(at));
  WEIR_TRY(const auto position, state->find<log_position>(log_position::key));
  return revision_hash{at, position ? position->value.hash : 0};
}

result<records::copy_page> continue_journal(const records::record_store& source, revision_hash after) {
  if (after.hash != 0 && after.rev < source.head()) {
    WEIR_TRY(const auto own, running_hash_at(source, after.rev));
    if (own.hash != after.hash)
      return fail(errc::conflict, "The records of the two members differ.", std::to_string(after.rev.value));
  }
  return records::read_copy_page(source, {false, after.rev, 0, {}});
}

struct state_machine::step {
  enum class kind : std::uint8_t { transaction, end_of_proposal, end_of_entry };
  kind is = kind::transaction;
  bool own = false;
  std::uint64_t sequence = 0;
  std::size_t position = 0;
  std::uint64_t term = 0;
  hash_state chain = {}; ///< after a transaction
};

apply_report state_machine::load() {
  auto report = apply({});
  const auto head = report.head.value;
  for (revision after{std::max(store_->oldest().value - 1, head - std::min(head, hashes_loaded))};
       after.value < head;) {
    const auto entries = store_->read_log(after).value_or({});
    add_running_hashes(entries, report.hashes);
    after = entries.empty() ? report.head : entries.back()->rev;
  }
  return report;
}

status state_machine::raise_copy_target(revision source_head) {
  if (source_head <= std::max(copy_target_, store_->head()))
    return {};
  if (!folder_.empty())
    WEIR_CHECK(write_copy_target(folder_, source_head));
  copy_target_ = source_head;
  return {};
}

status state_machine::read_position() {
  if (!folder_.empty()) {
    WEIR_TRY(copy_target_, read_copy_target(folder_));
  }
  WEIR_TRY(const auto stored, store_->snapshot()->find<log_position>(log_position::key));
  if (stored && std::pair{stored->value.index - 1, stored->value.done} > std::pair{index_, done_}) {
    index_ = stored->value.index - 1;
    done_ = stored->value.done;
  }
  WEIR_TRY(const auto level, store_->snapshot()->find<cluster_level>(cluster_level::key));
  chain_ = {level && begins_hashing(level->value), stored ? stored->value.hash : 0};
  if (const auto head = store_->head(); head >= store_->oldest()) { // a backup has no journal entry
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
  if (store_->head() < copy_target_) {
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
  auto chain = chain_;
  for (const auto& entry : job.entries) {
    if (entry.index != next)
      continue;
    if (!group)
      group = store_->begin_group();
    if (const auto planned = plan(entry, *group, chain, steps); !planned) {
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
status state_machine::plan(const log_entry& entry, records::transaction_group& group, hash_state& chain,
                           std::vector<step>& steps) const {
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
      const revision rev{group.head().value + 1};
      log_position position{entry.index, count, chain.hash};
      position.hash = chain.is_hashed ? next_running_hash(position, rev, p.transactions[i]) : 0;
      const auto level = state_record_in<cluster_level>(t.mutations);
      t.mutations.push_back(
          {table_id::cluster_state, log_position::key, records::encode_as_version(position, chain.is_hashed ? 2 : 1)});
      records::mark_replicated(t);
      group.add(std::move(t), std::max(time_, body.time));
      if (group.head() == rev)
        chain = {level ? begins_hashing(*level) : chain.is_hashed, position.hash};
      steps.push_back({step::kind::transaction, own, p.sequence, i, entry.term, chain});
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
        chain_ = s.chain;
        report.committed.push_back(*answer);
      }
      if (s.own)
        report.answers.push_back({s.sequence, s.position, std::move(answer)});
    }
  }
}

apply_report state_machine::copy(const records::copy_page& page) {
  const auto before = store_->head();
  const auto raised = raise_copy_target(page.base);
  auto replayed = raised ? records::replay_journal(*store_, page) : raised.error();
  position_is_stale_ = members_are_stale_ = true;
  auto report = apply({});
  report.skipped = report.head != before;
  if (replayed)
    report.committed = *std::move(replayed);
  else
    report.problem = replayed.error();
  add_running_hashes(report.committed, report.hashes);
  return report;
}

void state_machine::finish(apply_report& report) {
  report.index = index_;
  report.term = term_;
  report.between_entries = done_ == 0 && !position_is_stale_;
  report.head = store_->head();
  report.needs_copy = report.head < copy_target_;
  add_running_hashes(report.committed, report.hashes);
  for (const auto& entry : report.committed)
    for (const auto& m : entry->mutations)
      members_are_stale_ |= m.table == table_id::cluster_members || m.table == table_id::cluster_leader
                            || (m.table == table_id::cluster_state && m.key == cluster_level::key);
  if (!members_are_stale_)
    return;
  const auto newest = store_->snapshot();
  const auto members = newest->list<member>();
  const auto fence = newest->find<leader>(records::table_of<leader>::key());
  const auto level = newest->find<cluster_level>(cluster_level::key);
  if (!members || !fence || !level) {
    report.problem = !members ? members.error() : !fence ? fence.error() : level.error();
    return;
  }
  members_are_stale_ = false;
  report.fence = *fence;
  report.level = *level;
  report.members.emplace();
  for (const auto& m : *members)
    report.members->push_back(m.value);
}

} // namespace weir::cluster
