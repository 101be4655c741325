#pragma once
// The one rule for whether the seed words would bring a run back whole. A readable part of the catalog has its record,
// and with that its names and deletions, and each content that it left is in a piece that a recovery finds. The run is
// recoverable if each of those has one readable copy, and safe if they are all safe. docs/internals/recovery.md has the
// reasons.
#include "actors/model/verdict/verdict.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "actors/recovery/runs/readable_copies.hpp"
#include "actors/recovery/runs/whole_runs.hpp"

namespace weir::recovery {

struct run_safety {
  std::optional<collections::run_view> safe, newest, recoverable;
  std::uint64_t pending_files = 0;
  bool has_later_changes = false, is_expected = false, awaits_catalog = false;
  std::string obstacle, shortfall, holders;
  void describe(schema::builder& f);
};

/// Judges the collections of one snapshot. It reads a record for each set of contents. It reads the files of a set only
/// if that is in trouble, or for a run that has just become recoverable or safe. Every function blocks.
class run_judge {
public:
  /// The references must outlive the judge. `read_due` is that of the assessor's `chain_evidence`.
  run_judge(const records::record_store& store, const records::reader& state, const archive_context& archive,
            assessor& assess, epoch read_due, const std::atomic<bool>& stopping)
      : store_{store}, state_{state}, archive_{archive}, assess_{assess}, stopping_{stopping},
        proven_{state, copy_stage::active, read_due}, added_{state, copy_stage::activated, read_due} {}
  run_judge(const run_judge&) = delete;
  run_judge& operator=(const run_judge&) = delete;

  /// Considers the runs that wrote to `path`, and their entries at and below it.
  result<run_safety> judge(const collection_id& id, const std::string& path = {});
  /// Whether the record is in no part of the catalog yet, and a warm piece can carry one.
  result<bool> needs_part(const records::stored<sync_run>& run);

private:
  /// A share that keeps the runs with its entries from being safe.
  struct unsafe_share {
    records::collection_share share;
    content_id sample;
    std::uint32_t copies = 0;
    assessment safety;
    bool is_located = false;
  };
  /// The shares that rule runs out.
  struct missing_shares {
    std::vector<records::collection_share> pending; ///< their first copies are being made
    std::vector<records::collection_share> other;
  };
  struct candidate {
    sync_run run;
    revision recorded_at; ///< of the earliest run that left the same files
  };

  status read_catalog();
  result<bool> has_warm_catalog() const;
  result<bool> is_located(const content& c);
  result<std::vector<unsafe_share>> find_unsafe_shares(const collection_id& id);
  std::vector<sync_run> runs_in_catalog(const std::vector<candidate>& candidates, const part_chain& chain) const;
  result<part_chain> chain_with_adopted_parts();
  static result<missing_shares> shares_without_copy(const std::vector<unsafe_share>& shares, copy_counter& copies);
  result<std::optional<collections::run_view>> newest_without(const missing_shares& shares, std::vector<sync_run> runs,
                                                              const std::string& path, std::uint64_t marked_run) const;
  status find_recoverable(const std::vector<candidate>& candidates, const std::vector<unsafe_share>& shares,
                          const run_marks& marks, const std::string& path, run_safety& found);
  result<std::string> describe_shortfall(const std::vector<unsafe_share>& shares, const run_safety& found);

  const records::record_store& store_;
  const records::reader& state_;
  const archive_context& archive_;
  assessor& assess_;
  const std::atomic<bool>& stopping_;
  copy_counter proven_, added_;
  catalog_review catalog_; ///< only its settings, its survey and its retrievable chain
  std::optional<name_coverage> coverage_;
  std::map<cid, bool> found_pieces_;
};

} // namespace weir::recovery
