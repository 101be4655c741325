#pragma once
// A group of transactions while it is filled (internal to storage/records).
// One thread fills it; then another writes it, while the first one fills the
// next group, which only reads the changes of this one.
#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"

#include <mutex>

namespace weir::records {

/// As a reader it has the state after the transactions that were added so far.
struct transaction_group::impl final : reader {
  /// `failures`: those that the store had when it was begun, or when the first was that it is built upon.
  impl(const std::shared_ptr<engine>& source, std::uint64_t head, std::shared_ptr<transaction_group> last,
       std::uint64_t failures)
      : newest{std::in_place, source, revision{head}}, base{head}, upto{head}, before{std::move(last)}, era{failures},
        target{source} {}
  explicit impl(error why) : closed{std::move(why)} {}

  using known = group_changes::known;

  revision at() const override { return revision{upto}; }
  result<std::optional<raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const override;

  result<committed_ptr> apply(transaction t, unix_ms now);
  /// What the journal has already.
  status repeat(const journal_entry& e);
  /// `fresh`: it is not there, so nobody needs to look.
  result<known*> find(table_id table, std::string_view key, bool fresh = false);
  status check(const precondition& p);
  status find_all(const std::vector<mutation>& mutations);
  /// Brings the accounts of usage.hpp up to the transaction `rev`, before its mutations are written.
  void account(const std::vector<mutation>& mutations, revision rev);
  result<known*> lookup(table_id table, std::string_view key) const;
  /// Writes the mutations and all that is derived from them. After an error nothing is written.
  result<committed_ptr> write(committed entry);
  /// Writes rows of table_id::usage. For an error it marks all counts as stale.
  void write_counts(const result<std::vector<mutation>>& rows, revision rev);
  /// One step of `count_next_shares`. Returns false if there was nothing left to count.
  bool count_older_rows(std::size_t limit);

  std::optional<newest_reader> newest; ///< the state before the group, but for what `before` wrote
  std::uint64_t base = 0, upto = 0;    ///< heads without and with it
  std::shared_ptr<transaction_group> before;
  const std::uint64_t era = 0;
  const std::shared_ptr<group_changes> changes = std::make_shared<group_changes>();
  std::vector<known*> touched; ///< by the mutations of one transaction
  bool is_counted = false;     ///< `count_older_rows` has nothing to do
  mutable std::string place;   ///< memory that is used again
  std::string entries;         ///< for the journal
  std::vector<result<committed_ptr>> done;
  std::optional<error> closed;    ///< the store could not be written to when it was begun
  std::optional<error> not_there; ///< why it was not written

  std::mutex ending;              ///< guards what follows
  std::shared_ptr<engine> target; ///< null when it was written, or could not be
};

} // namespace weir::records
