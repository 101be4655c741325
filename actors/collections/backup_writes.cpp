#include "actors/collections/backup_writes.hpp"

#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/collections/sync_runs.hpp"
#include "storage/import/extra_attributes.hpp"

#include <algorithm>

namespace weir::collections {

namespace {

constexpr std::size_t max_examined_runs = 16, max_named_additions = 20;

/// The newest runs, up to the last one that mirrored a folder and has ended. That one counts as a run of a backup if
/// its source has one, since a `weir sync --delete` in between does not end the backup.
result<std::vector<sync_run>> runs_since_mirror(const records::reader& state, const collection_id& id) {
  std::vector<sync_run> runs;
  const auto is_mirror = [](const sync_run& run) { return run.deletes && run.ended.value != 0; };
  std::size_t examined = 0;
  const auto take = [&](records::stored<sync_run> row) {
    if (runs.empty() || !is_mirror(runs.back()))
      runs.push_back(std::move(row.value));
    else if (row.value.is_backup && is_same_origin(row.value.origin, runs.back().origin))
      runs.back().is_backup = true;
    return !(is_mirror(runs.back()) && runs.back().is_backup) && ++examined < max_examined_runs;
  };
  WEIR_CHECK(state.each<sync_run>(take, {records::encode_prefix(id), {}}));
  return runs;
}

bool is_from_folder(const collection_entry& entry) {
  return !header_of(entry.headers, folder_sync::change_stamp_header).empty()
         || !header_of(entry.headers, extra_attributes_header).empty();
}

/// A moved, copied or synced file has the marks of a run, so its time must tell. `runs` ends with one of the backup.
bool is_addition(const collection_entry& entry, const std::vector<sync_run>& runs) {
  const auto& last = runs.back();
  if (entry.modified <= last.ended)
    return entry.modified >= last.started && !is_from_folder(entry);
  const auto writer =
      std::ranges::find_if(runs, [&entry](const sync_run& run) { return run.started <= entry.modified; });
  const bool is_of_backup = writer != runs.end() && writer->ended.value == 0 && writer->origin.host == last.origin.host
                            && writer->origin.source == last.origin.source;
  return !is_of_backup || !is_from_folder(entry);
}

} // namespace

result<std::optional<backup_source>> backup_source_of(const records::reader& state, const collection_id& id) {
  WEIR_TRY(const auto runs, runs_since_mirror(state, id));
  if (runs.empty() || !runs.back().is_backup)
    return std::optional<backup_source>{};
  const auto& origin = runs.back().origin;
  return std::optional{backup_source{origin.host, origin.source, origin.folder}};
}

result<std::string> backup_warning(const records::reader& state, const collection_id& id, const std::string& path) {
  WEIR_TRY(const auto backup, backup_source_of(state, id));
  if (!backup || !path.starts_with(backup->folder))
    return std::string{};
  return "This collection is a backup of " + backup->host + ":" + backup->source
         + ". Its next run deletes or replaces this file, unless that folder has it too.";
}

collection_entry_view written_entry_view(const records::reader& state, const collection_entry& entry) {
  auto view = collection_entry_view::of(entry);
  if (is_from_folder(entry))
    return view;
  const auto warning = backup_warning(state, entry.collection, entry.path); // a failure does not undo the write
  view.warning =
      warning ? *warning : "The node cannot read whether this collection is a backup: " + warning.error().message;
  return view;
}

result<records::transaction_builder> note_deleted_additions(const records::reader& state, const collection_id& id,
                                                            const std::vector<std::string>& paths) {
  records::transaction_builder t;
  WEIR_TRY(const auto runs, runs_since_mirror(state, id));
  const auto running = std::ranges::find_if(runs, &sync_run::deletes);
  if (running == runs.end() || running->ended.value != 0 || !runs.back().is_backup)
    return t;
  auto run = *running;
  auto& notes = run.outcome.notes;
  for (auto path = paths.begin(); path != paths.end() && notes.size() <= max_named_additions; ++path) {
    WEIR_TRY(const auto entry, state.find<collection_entry>({id, *path}));
    if (!entry || path->ends_with('/') || !is_addition(entry->value, runs))
      continue;
    notes.push_back(notes.size() == max_named_additions
                        ? "Deleted further files that were added to the collection."
                        : "Deleted " + *path + ", which was added to the collection and is not in the source.");
  }
  if (notes.size() > running->outcome.notes.size()) {
    WEIR_TRY(const auto before, state.get<sync_run>({id, ~run.number}));
    t.update(before, run);
  }
  return t;
}

} // namespace weir::collections
