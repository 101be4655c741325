#include "actors/model/deals/piece_copies.hpp"

#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/stretch_id.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "storage/records/sync_run_table.hpp"

#include <algorithm>
#include <map>

namespace weir {

namespace {

constexpr std::string_view unprotected_prefix = "Nothing protects the data: ";

deal copy_in_vault(const vaults::stored_piece& file, const vaults::vault& holder) {
  deal copy;
  copy.uuid = deal_uuid{"vault/" + holder.name};
  copy.piece = file.piece;
  copy.provider = vaults::vault_address(holder.name);
  copy.state = file.is_named ? deal_state::active : deal_state::intended;
  copy.created_at = copy.checked_at = epoch{0}; // a vault's checks are dated by the node's clock, in its own records
  copy.end = open_end;
  copy.replaceable = true;
  if (file.is_damaged) {
    copy.written_off = true;
    copy.check_problem = {errc::corrupt, "The file is damaged."};
    copy.check_failed_for = unreadable_after;
  }
  if (!holder.is_attached)
    copy.alert.code = errc::unreachable;
  if (!holder.shares_disk.empty())
    copy.same_operator_as = copy.provider;
  return copy;
}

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

result<bool> needs_vault(const records::reader& state) {
  WEIR_TRY(const auto settings, state.find<archive_settings>(archive_settings::key));
  return settings && settings->value.needs_vault;
}

result<std::vector<deal>> copies_of_piece(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (!is_in_vaults)
    return deals_of_piece(state, piece_id);
  std::vector<deal> copies;
  WEIR_TRY(const auto files, vaults::files_of_piece(state, piece_id));
  for (const auto& file : files) {
    WEIR_TRY(const auto holder, state.find<vaults::vault>(file.vault));
    if (holder)
      copies.push_back(copy_in_vault(file, holder->value));
  }
  return copies;
}

std::uint32_t needed_copies(std::span<const deal> copies, std::uint32_t wanted) {
  return !copies.empty() && is_vault_copy(copies.front()) ? std::min(wanted, 1U) : wanted;
}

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

result<problem> find_unprotected_cause(const records::reader& state, const piece& in, bool is_on_same_disk) {
  const auto cause = [](const std::string& text) {
    return problem{errc::no_network, std::string{unprotected_prefix} + text};
  };
  WEIR_TRY(const auto all, state.list<vaults::vault>());
  const auto sharing = std::ranges::find_if(all, [](const auto& row) { return !row.value.shares_disk.empty(); });
  if (is_on_same_disk && sharing != all.end())
    return cause("the vault " + sharing->value.name + " is on the same disk as " + sharing->value.shares_disk
                 + ", so one failure can take both. Add a vault on another disk.");
  WEIR_TRY(const bool is_of_dataset, datasets::is_unindexed_piece(state, in.cid));
  if (is_of_dataset)
    return cause("vaults leave the CARs of data sets out. `weir prep export` writes them.");
  if (!in.encrypted && std::ranges::none_of(all, [](const auto& row) { return row.value.allows_plain; }))
    return cause("it is not encrypted, and no vault was added with --allow-plain.");
  return problem{};
}

bool is_unprotected_cause(const problem& p) {
  return p.code == errc::no_network && p.message.starts_with(unprotected_prefix);
}

} // namespace weir
