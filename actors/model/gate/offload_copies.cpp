#include "actors/model/gate/offload_copies.hpp"

#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/stretch_id.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/queue/job_records.hpp"
#include "storage/records/sync_run_table.hpp"

#include <algorithm>
#include <map>

namespace weir {

namespace {

/// Tells whether contents are files of backups, and reads each collection once.
class backup_files {
public:
  explicit backup_files(const records::reader& state) : state_{state} {}

  result<bool> contains(const content_id& id) {
    if (stretches::is_stretch_id(id))
      return true;
    WEIR_TRY(auto entries, collections::entries_of(state_, id));
    WEIR_TRY(const auto versions,
             entries.empty() ? collections::versions_of(state_, id) : std::vector<entry_version>{});
    for (const auto& old : versions)
      entries.push_back(old.entry);
    for (const auto& entry : entries) {
      if (!is_backup_.contains(entry.collection)) {
        WEIR_TRY(is_backup_[entry.collection], read_collection(entry.collection));
      }
      if (is_backup_[entry.collection])
        return true;
    }
    return false;
  }

private:
  /// A run counts as a backup's only once it has ended, so the job tells for the first one.
  result<bool> read_collection(const collection_id& id) const {
    WEIR_TRY(const auto parent, state_.get<collection>(id));
    WEIR_TRY(const auto jobs, queue::list_jobs(state_, parent.value.owner));
    bool found = std::ranges::any_of(jobs, [&parent](const queue::queue_job& job) {
      return job.settings.kind == "folder" && job.settings.deletes && job.settings.target == parent.value.name;
    });
    const auto take = [&found](const records::stored<sync_run>& row) { return !(found = row.value.is_backup); };
    if (!found)
      WEIR_CHECK(state_.each<sync_run>(take, {records::encode_prefix(id), {}}));
    return found;
  }

  const records::reader& state_;
  std::map<collection_id, bool> is_backup_;
};

} // namespace

result<std::uint32_t> copies_before_offload(const records::reader& state, const content& c,
                                            std::span<const content_id> members) {
  constexpr std::uint32_t max_needed = 2;
  const auto usual = std::clamp(c.copies, 1U, max_needed);
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (!is_in_vaults || usual == 1)
    return usual;
  backup_files backups{state};
  for (const auto& id : members) {
    WEIR_TRY(const bool has_source, backups.contains(id));
    if (!has_source)
      return usual;
  }
  return 1U;
}

} // namespace weir
