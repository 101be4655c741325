#pragma once
// Merges the collections, paths and versions of one name list into the records. Lists are merged oldest first, so a
// list outranks the records, except those from a later part of the catalog. The totals are left to `repair_collection`.
#include "actors/recovery/rebuild/catalog_coverage.hpp"
#include "actors/recovery/rebuild/staged_records.hpp"
#include "storage/records/sync_run_table.hpp"

#include <map>
#include <set>

namespace weir::recovery {

struct merged_names {
  std::set<collection_id> collections; ///< that have changed
  std::set<content_id> displaced;      ///< contents that have lost a path which owned them
};

class name_merger {
public:
  /// All arguments outlive the merger.
  name_merger(staged_records& staged, const catalog_coverage& coverage, const encrypted::name_list_header& list,
              merged_names& merged)
      : staged_{staged}, coverage_{coverage}, list_{list}, merged_{merged} {}

  status add_collection(const encrypted::listed_collection& listed);
  /// Removes the entries and versions of a content, before the list adds those that it still had.
  status remove_names_of(const content_id& id);
  status add_name(encrypted::listed_name name);

private:
  status claim_name(const collection& named, const std::optional<collection>& before);
  status add_entry(const collection_entry& entry);
  status add_version(const entry_version& version);
  status supersede(const collection_entry& current, const entry_version& newer);
  status end_previous_version(const entry_version& newer);
  status drop_contradicted_versions(const entry_version& listed, bool is_newest);
  result<std::optional<entry_version>> version_before(const collection_entry& at, std::uint64_t sequence) const;
  void note_displaced(const collection_entry& entry);

  staged_records& staged_;
  const catalog_coverage& coverage_;
  const encrypted::name_list_header& list_;
  merged_names& merged_;
  std::map<collection_id, sync_run> latest_runs_; ///< of the list's collections, by the time of their ends
};

} // namespace weir::recovery
