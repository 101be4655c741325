#include "storage/records/engine/rebuild.hpp"

#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/journal/journal.hpp"
#include "storage/records/leveldb/database_files.hpp"

#include <algorithm>
#include <charconv>

#include <fcntl.h>

namespace weir::records {

namespace rebuilding {

namespace fs = std::filesystem;

/// The names of the folder with the new tables: while they are built, while the old ones are deleted, and after that.
constexpr const char *building = "rebuild.partial", *checked_tables = "rebuild.checked", *moving = "rebuild.moving";
constexpr const char* erasure_file = "erased";
constexpr engine_options small_engine{.write_buffer = 1U << 20U, .block_cache = 1U << 20U, .log = false};

error unusable_source() {
  return fail(errc::corrupt,
              "The records are damaged and cannot be rebuilt from the journal. Restore a backup with `weir store "
              "restore`. On a member of a cluster, delete the folder `records` instead.");
}

result<std::vector<fs::path>> entries_of(const fs::path& folder) {
  std::vector<fs::path> found;
  std::error_code code;
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code))
    found.push_back(at->path());
  if (code)
    return os_error(code.value(), "The folder could not be read", folder);
  return found;
}

status each_database_file(const fs::path& folder, const std::function<status(const fs::path&)>& visit) {
  WEIR_TRY(const auto files, entries_of(folder));
  for (const auto& file : files)
    if (is_database_file(file))
      WEIR_CHECK(visit(file));
  return {};
}

status remove_tree(const fs::path& path) {
  std::error_code code;
  fs::remove_all(path, code);
  return code ? status{os_error(code.value(), "The folder could not be removed", path)} : status{};
}

status rename_durably(const fs::path& from, const fs::path& to) {
  WEIR_CHECK(rename_file(from, to));
  return sync_folder(to.parent_path());
}

status copy_durably(const fs::path& from, const fs::path& to) {
  std::error_code code;
  if (fs::copy_file(from, to, code); code)
    return is_media_error(code.value()) ? unusable_source() : os_error(code.value(), "The file was not copied", from);
  fs::permissions(to, fs::perms::owner_write, fs::perm_options::add, code); // a backup may be read-only
  WEIR_TRY(const auto file, open_descriptor(to, O_RDONLY));
  return sync_file(file.get(), to);
}

revision erased_up_to(const fs::path& folder) {
  const auto text = read_small_file(folder / erasure_file);
  revision erased{text || text.error().code != errc::not_found ? UINT64_MAX : 0};
  if (text)
    std::from_chars(text->data(), text->data() + text->size(), erased.value);
  return erased;
}

/// A backup's empty journal is named after the revision that follows the backup's. Newest first.
std::multimap<revision, fs::path, std::greater<>> backups_beside(const fs::path& folder) {
  std::multimap<revision, fs::path, std::greater<>> found;
  for (const auto& backup : entries_of(folder.parent_path() / "backups").value_or({}))
    if (const auto files = inspect_journal(backup / "journal", true);
        files && !files->empty() && backup.extension() != ".partial")
      found.emplace(revision{files->back().first.value - 1}, backup);
  return found;
}

/// After a restore, the folder can have backups of another history with the same revisions. A backup of this history
/// has what the journal wrote last before it.
status check_same_history(const journal& log, const reader& backup, revision head) {
  constexpr std::uint64_t max_entries = 64;
  if (head > log.last())
    return unusable_source();
  std::optional<committed> newest;
  const auto first = std::max(log.first().value, head.value - std::min(head.value, max_entries));
  WEIR_CHECK(log.each(revision{first - 1}, [&](const journal_entry& e) {
    auto entry = e.rev <= head ? layout::decode_committed(e.what) : std::nullopt;
    if (entry && std::ranges::any_of(entry->mutations, [](const mutation& m) { return m.value.has_value(); }))
      newest = std::move(entry);
    return e.rev < head;
  }));
  if (!newest)
    return {};
  for (const auto& m : newest->mutations) {
    WEIR_TRY(const auto row, backup.find_raw(m.table, m.key));
    if (row && row->rev == newest->rev && row->value == m.value)
      return {};
  }
  return unusable_source();
}

status start_from_backup(const fs::path& folder, const fs::path& backup) {
  const auto target = folder / building;
  WEIR_CHECK(
      each_database_file(backup, [&](const fs::path& file) { return copy_durably(file, target / file.filename()); }));
  WEIR_TRY(const auto tables, engine::open(target, small_engine));
  WEIR_CHECK(tables->writable());
  WEIR_TRY(const auto head, tables->number("head"));
  WEIR_TRY(const auto log,
           journal::open(folder / "journal", revision{head}, store_options{}.journal_file, acknowledged_mark(folder)));
  if (head + 1 < log->first().value)
    return unusable_source();
  WEIR_CHECK(check_same_history(*log, newest_reader{tables, revision{head}}, revision{head}));
  leveldb::WriteBatch batch;
  engine::put_number(batch, "oldest", head + 1); // a backup has no before-images
  if (const auto written = tables->db().Write({}, &batch); !written.ok())
    return from_leveldb(written, target.string());
  tables->flush();
  return {};
}

/// Opens a store that shares the journal, which replays it. An empty `backup` means the journal alone.
status build_tables(const fs::path& folder, const fs::path& backup) {
  const auto target = folder / building;
  WEIR_CHECK(remove_tree(target));
  WEIR_CHECK(make_folder(target));
  std::error_code code;
  if (fs::create_directory_symlink("../journal", target / "journal", code); code)
    return os_error(code.value(), "The journal could not be linked", target);
  if (sync_mark{acknowledged_mark(folder)}.read())
    WEIR_CHECK(copy_durably(acknowledged_mark(folder), acknowledged_mark(target)));
  if (!backup.empty())
    WEIR_CHECK(start_from_backup(folder, backup));
  revision head;
  {
    WEIR_TRY(const auto store, record_store::open(target));
    WEIR_TRY(const auto found, store->check());
    if (!std::ranges::all_of(found, is_journal_damage))
      return unusable_source();
    head = store->head();
  }
  WEIR_TRY(const auto tables, engine::open(target, small_engine));
  WEIR_CHECK(tables->writable());
  WEIR_TRY(const auto stored_head, tables->number("head"));
  if (stored_head != head.value)
    return fail(errc::io, "The rebuilt records could not be written.", target.string());
  return {};
}

} // namespace rebuilding

result<std::string> rebuild_records(const std::filesystem::path& folder) {
  using namespace rebuilding;
  WEIR_TRY(const auto journal_files, inspect_journal(folder / "journal"));
  if (journal_files.empty())
    return unusable_source();
  const auto first = journal_files.front().first;
  std::vector<fs::path> sources;
  if (first == revision{1})
    sources.emplace_back();
  const auto backups = backups_beside(folder);
  // The journal cannot tell apart two backups that end just before it.
  for (const auto& [head, backup] : backups)
    if (head >= erased_up_to(folder) && (head >= first || (head.value + 1 == first.value && backups.count(head) == 1)))
      sources.push_back(backup);
  for (const auto& source : sources) {
    const auto built = build_tables(folder, source);
    if (built) {
      WEIR_CHECK(rename_durably(folder / building, folder / checked_tables));
      WEIR_CHECK(finish_rebuild(folder));
      return "The records were rebuilt from " + (source.empty() ? "" : "the backup " + source.string() + " and ")
             + "the journal. No record was lost.";
    }
    WEIR_CHECK(remove_tree(folder / building));
    if (built.error().code != errc::corrupt)
      return built.error();
  }
  return unusable_source();
}

status finish_rebuild(const std::filesystem::path& folder) {
  using namespace rebuilding;
  std::error_code ignored;
  if (fs::exists(folder / checked_tables, ignored)) {
    WEIR_CHECK(each_database_file(folder, remove_file));
    WEIR_CHECK(sync_folder(folder));
    WEIR_CHECK(rename_durably(folder / checked_tables, folder / moving));
  }
  if (!fs::exists(folder / moving, ignored))
    return {};
  WEIR_CHECK(each_database_file(folder / moving,
                                [&](const fs::path& file) { return rename_file(file, folder / file.filename()); }));
  WEIR_CHECK(sync_folder(folder));
  WEIR_CHECK(remove_tree(folder / moving));
  return sync_folder(folder);
}

status note_erasure(const std::filesystem::path& folder, revision head) {
  return write_file_durably(folder / rebuilding::erasure_file, as_bytes(std::to_string(head.value) + "\n"));
}

status set_local_tables_aside(const std::filesystem::path& folder) {
  WEIR_CHECK(rebuilding::remove_tree(folder / "local.damaged"));
  return rebuilding::rename_durably(folder / "local", folder / "local.damaged");
}

status repair_local_tables(const std::filesystem::path& folder, std::vector<std::string>& actions) {
  using namespace rebuilding;
  const auto local = folder / "local";
  WEIR_TRY(const auto remaining, correct_database_files(local, log_use::lazy, actions));
  if (remaining.empty())
    return {};
  if (!std::ranges::all_of(remaining, [](const damaged_file& file) { return file.path.extension() == ".log"; }))
    return set_local_tables_aside(folder);
  WEIR_CHECK(write_file_durably(lost_rows_mark(folder), {}));
  WEIR_CHECK(make_folder(folder / "damaged"));
  for (const auto& log : remaining) {
    bytes intact(log.intact_size);
    if (const auto file = open_descriptor(log.path, O_RDONLY); !file || !read_at(file->get(), intact, 0, log.path))
      intact.clear();
    std::ignore = rename_file(log.path, folder / "damaged" / ("local-" + log.path.filename().string())); // if it exists
    WEIR_CHECK(write_file_durably(log.path, intact));
    actions.push_back("The log " + log.path.string()
                      + " was cut at its damage. The next start rebuilds the block references of contents and pins.");
  }
  damage_note{local}.clear();
  return remove_file(local / sync_marks_file);
}

} // namespace weir::records
