#pragma once
// The one rule for whether a run is safe: the seed words would bring it back whole. A readable part of the catalog has
// its record, and with that its names and deletions, and each content that it left is safe in a piece that a recovery
// finds. docs/internals/recovery.md has the reasons.
#include "actors/model/verdict/verdict.hpp"
#include "actors/recovery/catalog/name_coverage.hpp"
#include "actors/recovery/runs/whole_runs.hpp"

namespace weir::recovery {

struct run_safety {
  std::optional<collections::run_view> safe, newest;
  std::uint64_t pending_files = 0;
  bool has_later_changes = false, is_expected = false, awaits_catalog = false;
  std::string obstacle;
  void describe(schema::builder& f);
};

/// Judges the collections of one snapshot. It reads a record for each set of contents. It reads the files of a set only
/// if that is in trouble, or for a run that has just become safe. Every function blocks.
class run_judge {
public:
  /// The arguments must outlive the judge.
  run_judge(const records::record_store& store, const records::reader& state, const archive_context& archive,
            assessor& assess, const std::atomic<bool>& stopping)
      : store_{store}, state_{state}, archive_{archive}, assess_{assess}, stopping_{stopping} {}
  run_judge(const run_judge&) = delete;
  run_judge& operator=(const run_judge&) = delete;

  /// Considers the runs that wrote to `path`, and their entries at and below it.
  result<run_safety> judge(const collection_id& id, const std::string& path = {});
  /// Whether the record is in no part of the catalog yet, and a warm piece can carry one.
  result<bool> needs_part(const records::stored<sync_run>& run);

private:
  struct unsafe_shares {
    std::vector<records::collection_share> pending; ///< their first copies are being made
    std::vector<records::collection_share> other;
  };
  status read_catalog();
  result<bool> has_warm_catalog() const;
  result<unsafe_shares> find_unsafe_shares(const collection_id& id);
  result<bool> is_located(const content& c);
  status keep_safe(const collection_id& id, const std::string& path, const unsafe_shares& shares,
                   std::vector<sync_run>& runs) const;

  const records::record_store& store_;
  const records::reader& state_;
  const archive_context& archive_;
  assessor& assess_;
  const std::atomic<bool>& stopping_;
  catalog_review catalog_; ///< only its settings, its survey and its retrievable chain
  std::optional<name_coverage> coverage_;
  std::map<cid, bool> found_pieces_;
};

} // namespace weir::recovery
