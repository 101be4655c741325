#pragma once
// The totals of the overview, kept from the transactions as they are
// committed: nothing is counted anew for a request. One pass over the records
// at the start; afterwards each transaction costs what it changes.
//
// Only groups and the contents of FFS are kept in memory. When another content changes, what it was before comes from
// a bounded cache or from the history of the records. A large store starts from a checkpoint and its groups.
//
// `health` counts the contents by their verdict (actors/model/verdict/verdict.hpp). The older totals divide the same
// contents: *safe* has those whose verdict is safe, *on their way* those in a piece whose deals are being made or
// replaced, and *none* all others.
#include "actors/health/summary/deal_counts.hpp"
#include "actors/health/summary/piece_index.hpp"
#include "actors/health/summary/risk_totals.hpp"
#include "actors/health/summary/troubles.hpp"
#include "actors/health/summary/upkeep.hpp"
#include "actors/health/summary/views.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "messages/types/records.hpp"
#include "messages/types/transaction.hpp"
#include "storage/records/reader.hpp"
#include "storage/records/store.hpp"

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace weir::records {
struct content_set;
}

namespace weir::health {

using records::stored;

class tally {
public:
  /// A checkpoint is written after this many changes, once the store has this many contents.
  explicit tally(std::uint64_t checkpoint_interval = 20'000) : checkpoint_interval_{checkpoint_interval} {}

  /// Starts over with these records.
  status load(const records::reader& r);
  /// Starts over at the newest state, with the flow of the last day as far as
  /// the journal has it (bounded, so that a start stays quick).
  status load_with_flow(records::record_store& store, unix_ms now);
  /// Needs `load_with_flow`. The next transaction; older ones than what was loaded are ignored.
  /// It takes a transaction as it is stored, without the expansion of groups.
  void apply(const committed& t);
  /// The first read of the records that has failed since the last load. The totals may then be wrong, and no checkpoint
  /// is written.
  const status& failed_read() const { return failed_read_; }
  /// Writes a checkpoint unless the store is small, so that the next start has no journal to apply.
  void prepare_stop();

  /// What ends soon is told from this epoch on.
  void reach(epoch now);

  revision at() const { return at_; }
  /// Of the caller's contents (an admin: of all). `attention` has every cause, without the fields of a condition.
  summary_view summary(const caller& who, const chain_evidence& chain = {}) const;
  /// Bytes of the caller's contents for each step of the last `window` seconds: in, packed, proposed, active.
  flow_view recent_flow(const caller& who, unix_ms now, std::int64_t window) const;
  /// Transactions since the start, by the kind of their events, for metrics.
  const std::map<std::string_view, std::uint64_t>& event_counts() const { return event_counts_; }
  std::map<std::string_view, std::uint64_t> contents_by_state() const;
  const deal_counts& deals() const { return deals_; }
  const risk_totals& risks() const { return risks_; }
  const piece_index& pieces() const { return piece_index_; }
  /// Whether any data is at risk by its own records or by those of its piece.
  bool has_unsound_copies() const;
  /// Jobs of FFS that an actor works on.
  std::uint64_t running_jobs() const { return running_jobs_.size(); }
  /// Blocks of the contents that are held here (one that two contents share counts twice).
  std::uint64_t local_blocks() const { return local_blocks_; }
  /// Bytes of the piece files that are held here.
  std::uint64_t local_piece_bytes() const { return local_piece_bytes_; }

private:
  static constexpr std::size_t content_states = static_cast<std::size_t>(content_state::removed) + 1;
  static constexpr std::int64_t step_ms = 10'000;
  static constexpr std::size_t kept_steps = 24 * 360;

  using sum = content_sum;
  struct content_entry {
    owner_id owner;
    content_state state = content_state::stored;
    std::uint64_t size = 0;
    std::uint64_t blocks = 0;
    bool local = true;
    bool promised = true;
    upkeep::standing stands = upkeep::standing::kept;
    data_verdict verdict = data_verdict::in_progress; ///< of the record alone
    group_id group{};
    std::uint64_t members = 1; ///< the number of contents that it stands for
    bool is_encrypted = false;

    content_health health() const;
  };
  struct bucket_entry {
    owner_id owner;
    bucket_state state = bucket_state::init;
    bucket_ready ready = bucket_ready::open;
  };
  using by_state = std::array<sum, content_states>;
  using by_health = std::array<sum, static_cast<std::size_t>(content_health::unprotected) + 1>;
  enum series : std::size_t { came_in, packed, proposed, active, series_count };
  struct step {
    std::int64_t begins = 0;
    std::map<owner_id, std::array<std::uint64_t, series_count>> bytes; ///< of who had any
  };

  struct checkpoint;
  /// A content as the totals count it now.
  struct counted_content {
    content_entry entry;
    trouble issue;
  };

  struct group_entry {
    counted_content shared;
    cid piece;
    std::uint64_t members = 0, size = 0, blocks = 0;
    std::uint64_t reported = 0; ///< the members that `troubles_` counts

    content_entry entry_for(std::uint64_t members, std::uint64_t bytes, std::uint64_t member_blocks) const;
    content_entry total() const { return entry_for(members, size, blocks); }
  };

  // tally_groups.cpp
  const records::reader* records_now();
  /// Returns the value, or notes the failure for `failed_read`.
  template <class T>
  T checked(result<T> read) {
    if (!read && failed_read_)
      failed_read_ = read.error();
    return read ? *std::move(read) : T{};
  }
  /// Remembers the group without counting it.
  group_entry& load_group(const records::content_set& set);
  void put_group(const mutation& m);
  /// Gives the entry the present state of its group, if it has one.
  counted_content as_member(const content_entry& e) const;
  void count_member(const content_entry& e, std::int64_t sign);
  void withdraw_problem(const group_id& id, group_entry& group);
  /// Reports the problems of the changed groups again, and forgets the empty ones.
  void finish_groups();
  std::uint64_t events_in(const event& e) const;
  void uncount_placement(const mutation& m);
  void count_placement(const mutation& m);

  static counted_content counted(const content& c);
  void reset(revision at);
  status load_contents(const records::reader& r);
  status load_others(const records::reader& r);
  status load_checkpoint();
  void save_checkpoint(std::uint64_t min_contents);
  std::optional<counted_content> find_counted(const std::string& id);
  void put(const content& c, bool live, bool fresh);
  void put(const deal& d);
  void put(const bucket& b);
  void put(const piece& p);
  void put(const ffs::cid_entry& e);
  void look_after(const content_id& id);
  void tell(const content_id& id, const upkeep::entry& e, upkeep::standing s);
  void forget(table_id table, const std::string& key);
  void forget_content(const std::string& key);
  status load_running_jobs(const records::reader& r);
  void follow_job(const event& e);
  void mutate(const mutation& m);
  void count(const content_entry& e, std::int64_t sign);
  void forget_piece(const std::string& key);
  void note_flow(const content_entry* before, const content_entry& now);
  void flow(series which, const content_entry& c);
  owner_id owner_of(const content_id& id);

  revision at_;
  unix_ms now_; ///< of the transaction that is applied
  records::record_store* store_ = nullptr;
  const records::reader* loading_ = nullptr;
  std::shared_ptr<const records::reader> history_; ///< the records at `at_`, once a transaction needed them
  std::uint64_t checkpoint_interval_, changes_since_checkpoint_ = 0;
  bool has_checkpoint_ = false;
  std::unordered_map<std::string, content_entry> contents_; ///< of FFS
  /// Recently changed contents without a problem. When the first is full it replaces the second.
  std::array<std::unordered_map<std::string, content_entry>, 2> recent_;
  std::map<group_id, group_entry> groups_;
  std::set<group_id> changed_groups_; ///< by the transaction that is applied
  deal_counts deals_;
  std::unordered_map<std::string, bucket_entry> buckets_;
  std::unordered_map<std::string, std::uint64_t> pieces_; ///< bytes of the local file
  std::uint64_t local_blocks_ = 0;
  std::uint64_t local_piece_bytes_ = 0;
  std::map<std::string, by_state> owners_;
  std::map<std::string, by_state> let_go_;          ///< those of them of which nothing is promised any more
  std::map<std::string, std::uint64_t> unrepaired_; ///< degraded ones of each owner that nothing repairs
  std::map<std::string, by_health> health_;
  std::map<std::string, by_health> encrypted_; ///< the part of `health_` that needs the seed
  upkeep upkeep_;
  risk_totals risks_;
  piece_index piece_index_;
  troubles troubles_;
  std::deque<step> steps_;
  std::map<std::string_view, std::uint64_t> event_counts_;
  std::unordered_set<std::string> running_jobs_; ///< bounded by what the schedulers run at once
  status failed_read_;
};

} // namespace weir::health
