#pragma once
// Applies the replicated log to the record store. Every member evaluates the preconditions itself and assigns the same
// revisions. A local fault never becomes a transaction's answer: the machine stops there, and resumes when called
// again.
#include "actors/model/cluster/consensus_records.hpp"
#include "messages/actors/replicated_log.hpp"
#include "storage/records/repair/state_copy.hpp"

namespace weir::cluster {

struct apply_job {
  log_marker snapshot; ///< entries up to it are skipped if the store has reached its revision
  std::vector<log_entry> entries;
};

struct revision_hash {
  revision rev;
  std::uint64_t hash = 0; ///< the running hash after that revision; 0 if there is none

  static constexpr std::uint32_t version = 1;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("revision", s.rev);
    v("hash", s.hash);
  }
};

result<revision_hash> running_hash_at(const records::record_store& store, revision at);
/// The journal after the revision of another member. errc::conflict if the running hashes differ there: the entries
/// would give that member the hash of this one, and hide the difference.
result<records::copy_page> continue_journal(const records::record_store& source, revision_hash after);

struct apply_report {
  struct answer {
    std::uint64_t sequence = 0;
    std::size_t position = 0; ///< in its proposal
    result<committed_ptr> outcome;
  };

  std::uint64_t index = 0, term = 0; ///< of the last entry that is applied completely; the term may be 0
  bool between_entries = false;      ///< no part of the next entry is applied
  bool needs_copy = false;           ///< no entry can be applied yet; see copy_target.hpp
  revision head;
  std::vector<committed_ptr> committed;
  std::vector<revision_hash> hashes; ///< of `committed`; from `load`, of the newest revisions

  std::vector<answer> answers; ///< to the proposals of this member's session
  std::uint64_t finished = 0;  ///< the sequence of the last such proposal that is applied completely
  bool skipped = false;        ///< entries were passed over, and their answers are lost

  std::optional<std::vector<member>> members; ///< set if they may have changed
  std::optional<records::stored<leader>> fence;
  std::optional<records::stored<cluster_level>> level; ///< valid with `members`, like `fence`
  std::optional<error> problem;
  member_id differs_from; ///< it refused to continue this member's journal
};

class state_machine {
public:
  /// `folder` is the store's. Without it, the target of a copy does not survive a restart.
  state_machine(std::shared_ptr<records::record_store> store, std::uint64_t session, std::filesystem::path folder = {})
      : store_{std::move(store)}, session_{session}, folder_{std::move(folder)} {}

  /// Reads from the store where the machine stands. Call it first.
  apply_report load();
  apply_report apply(const apply_job& job);
  /// Commits a page of another member's journal.
  apply_report copy(const records::copy_page& page);

private:
  struct step;
  /// What the next transaction's hash depends on.
  struct hash_state {
    bool is_hashed = false;
    std::uint64_t hash = 0;
  };
  status plan(const log_entry& entry, records::transaction_group& group, hash_state& chain,
              std::vector<step>& steps) const;
  void settle(const std::vector<step>& steps, std::vector<result<committed_ptr>> outcomes, apply_report& report);
  status read_position();
  status raise_copy_target(revision source_head);
  void finish(apply_report& report);

  std::shared_ptr<records::record_store> store_;
  std::uint64_t session_;
  std::filesystem::path folder_;
  revision copy_target_;
  std::uint64_t index_ = 0, term_ = 0;
  std::uint64_t done_ = 0; ///< transactions of the entry after `index_`
  unix_ms time_;           ///< of the newest revision
  hash_state chain_;
  bool position_is_stale_ = true, members_are_stale_ = true;
};

} // namespace weir::cluster
