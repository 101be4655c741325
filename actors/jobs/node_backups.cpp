#include "actors/jobs/node_backups.hpp"

#include "actors/jobs/interrupted_run.hpp"
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/queue/kept_backups.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "messages/types/times.hpp"
#include "storage/records/facts.hpp"
#include "storage/records/repair/backup.hpp"
#include "storage/support/data_folder.hpp"

#include <algorithm>
#include <cstdio>

#include <fcntl.h>

namespace weir::queue {

namespace {

namespace fs = std::filesystem;

/// Part of the stored format: it is all that marks such a run in the records of every release, so it must not change.
constexpr std::string_view restored_run_marker = "The records were restored from the backup of this run.";

fs::path backup_folder(const fs::path& data, const queue_job& job) {
  return job.settings.target.empty() ? data / "backups" : fs::path{job.settings.target};
}

/// The names of one job's backups sort by time.
std::string backup_name(const queue_job& job, unix_ms time) {
  return job.name + "." + format_utc(time.value / 1000, "%Y%m%dT%H%M%S.")
         + std::to_string(1000 + time.value % 1000).substr(1) + "Z";
}

/// Returns the names of the job's finished backups, newest first.
std::vector<std::string> list_backups(const fs::path& folder, const queue_job& job) {
  const auto name_size = backup_name(job, {}).size();
  std::vector<std::string> names;
  std::error_code code;
  for (fs::directory_iterator at{folder, code}, end; !code && at != end; at.increment(code))
    if (auto name = at->path().filename().string();
        name.starts_with(job.name + ".") && name.size() == name_size && name.ends_with('Z'))
      names.push_back(std::move(name));
  std::ranges::sort(names, std::greater{});
  return names;
}

/// Spares a restored backup and those written between it and the restore, while the job's history has that run. The
/// later ones hold the only record of what the restore gave up.
void prune_backups(const records::reader& state, const fs::path& folder, const queue_job& job) {
  const auto runs = runs_of(state, {job.owner, job.name});
  if (!runs)
    return;
  auto names = list_backups(folder, job);
  for (const auto& run : *runs)
    if (run.message == restored_run_marker) // wording of the stored format
      std::erase_if(names, [first = backup_name(job, run.started), last = backup_name(job, run.finished)](
                               const std::string& name) { return name >= first && name < last; });
  std::error_code ignored;
  for (std::size_t i = backups_to_keep(job); i < names.size(); ++i)
    fs::remove_all(folder / names[i], ignored);
}

/// Copies the finished files of a folder, without its subfolders. Skips a file that the target has with the same size,
/// and one that is deleted meanwhile.
status copy_folder_files(const fs::path& from, const fs::path& to, const std::function<bool()>& stop = {}) {
  std::error_code code, ignored;
  if (!fs::is_directory(from, ignored))
    return {};
  WEIR_CHECK(make_folder(to, 0700));
  for (fs::directory_iterator at{from, code}, end; !code && at != end; at.increment(code)) {
    if (stop && stop())
      return fail(errc::cancelled, "The backup was cancelled.");
    const auto target = to / at->path().filename();
    if (!at->is_regular_file(ignored) || target.extension() == ".part"
        || fs::file_size(target, ignored) == at->file_size(ignored))
      continue;
    std::error_code failed;
    fs::copy_file(at->path(), target, fs::copy_options::overwrite_existing, failed);
    if (failed && fs::exists(at->path(), ignored))
      return os_error(failed.value(), "The file could not be copied", at->path());
    if (failed)
      continue;
    fs::permissions(target, fs::perms::owner_write, fs::perm_options::add, ignored); // a backup may be read-only
    WEIR_TRY(const auto file, open_descriptor(target, O_RDONLY));
    WEIR_CHECK(sync_file(file.get(), target));
  }
  if (code && fs::exists(from, ignored))
    return os_error(code.value(), "The folder could not be read", from);
  return sync_folder(to);
}

/// Each data set has a subfolder of file lists. `cache` holds CARs that can be generated again.
status copy_dataset_lists(const fs::path& from, const fs::path& to, const std::function<bool()>& stop = {}) {
  std::error_code code;
  if (!fs::is_directory(from, code))
    return {};
  WEIR_CHECK(make_folder(to, 0700));
  for (fs::directory_iterator at{from, code}, end; !code && at != end; at.increment(code))
    if (at->path().filename() != "cache")
      WEIR_CHECK(copy_folder_files(at->path(), to / at->path().filename(), stop));
  return code ? status{os_error(code.value(), "The folder could not be read", from)} : sync_folder(to);
}

result<revision> fill_backup(const std::shared_ptr<records::record_store>& store, const fs::path& data,
                             const fs::path& folder, const std::function<bool()>& stop) {
  WEIR_CHECK(make_folder(folder, 0700));
  WEIR_TRY(const auto at, records::write_backup(*store, folder, stop));
  WEIR_TRY(const auto copy, records::record_store::open(folder));
  WEIR_CHECK(block_index{store}.copy_to(*copy, stop));
  WEIR_CHECK(make_folder(folder / "files", 0700));
  if (const auto network = read_small_file(data / "network"))
    WEIR_CHECK(write_file_durably(folder / "files" / "network", as_bytes(*network)));
  WEIR_CHECK(copy_dataset_lists(data / "datasets", folder / "files" / "datasets", stop));
  return at;
}

bool is_inside_folder(const fs::path& path, const fs::path& folder) {
  std::error_code ignored;
  for (auto at = fs::weakly_canonical(path, ignored); at.has_relative_path(); at = at.parent_path())
    if (fs::equivalent(at, folder, ignored))
      return true;
  return false;
}

/// Also accepts a folder that has only backups or the `lost+found` of a new file system.
result<data_folder> open_restore_target(const fs::path& backup, const fs::path& data) {
  std::error_code code;
  bool is_blank = fs::is_directory(data, code);
  for (fs::directory_iterator at{data, code}, end; !code && at != end; at.increment(code))
    is_blank = is_blank
               && (at->path().filename() == "lost+found" || at->path().filename() == "backups"
                   || (at->path().filename() != "records" && is_inside_folder(backup, at->path())));
  if (is_blank && !code)
    WEIR_CHECK(write_file_durably(data / "version", as_bytes(std::to_string(data_folder::format_version) + "\n")));
  return data_folder::open(data);
}

/// Pauses the payments of a single node, whose backup lacks the deals that were made later. The records of a cluster
/// must not diverge from its log: a running majority has those deals, and `recover-majority` pauses by itself.
status mark_as_restored(const fs::path& records_folder, unix_ms now) {
  WEIR_TRY(const auto store, records::record_store::open(records_folder));
  WEIR_TRY(const bool is_of_cluster, cluster::is_clustered(*store->snapshot()));
  WEIR_TRY(const auto pause, store->snapshot()->find<cluster::payment_pause>(cluster::payment_pause::key));
  if (!is_of_cluster && !pause) {
    transaction_builder t;
    t.put(cluster::payment_pause{paused_by_restore, now});
    t.say(event_kind::payments_paused, "cluster", {}, {records::fact("reason", paused_by_restore)});
    WEIR_CHECK(store->commit(t.take(), now));
  }
  return recovery::set_restored_mark(*store, true);
}

status bind_to_backup_network(const fs::path& backup, data_folder& folder) {
  const auto text = read_small_file(backup / "files" / "network");
  if (!text) // older backups do not name their network
    return {};
  const auto first_end = std::min(text->find('\n'), text->size());
  const auto genesis = text->substr(std::min(first_end + 1, text->size()));
  return folder.belong_to(text->substr(0, first_end), cid::parse(genesis.substr(0, genesis.find('\n'))).value_or({}));
}

result<revision> copy_verified_records(const fs::path& backup, const fs::path& to) {
  WEIR_CHECK(copy_folder_files(backup, to));
  for (const char* subfolder : {"journal", "local"})
    WEIR_CHECK(copy_folder_files(backup / subfolder, to / subfolder));
  WEIR_TRY(const auto store, records::record_store::open(to));
  WEIR_TRY(const auto damage, store->check(1));
  if (!damage.empty())
    return fail(errc::corrupt, "The backup is damaged. Restore another one.", backup.string());
  return store->head();
}

/// A node that started without records would delete every piece file, so the exchange is atomic where it can be.
status exchange_folders(const fs::path& a, const fs::path& b) {
  if (::renameat2(AT_FDCWD, a.c_str(), AT_FDCWD, b.c_str(), RENAME_EXCHANGE) != 0) {
    const fs::path spare = a.string() + ".old";
    WEIR_CHECK(rename_file(b, spare));
    WEIR_CHECK(rename_file(a, b));
    WEIR_CHECK(rename_file(spare, a));
  }
  return sync_folder(a.parent_path());
}

} // namespace

result<written_backup> write_node_backup(const std::shared_ptr<records::record_store>& store, const fs::path& data,
                                         const queue_job& job, unix_ms now, const std::function<bool()>& stop) {
  const auto folder = backup_folder(data, job);
  const auto partial = folder / (job.name + ".partial"), whole = folder / backup_name(job, now);
  WEIR_CHECK(make_folder(folder, 0700));
  std::error_code ignored;
  fs::remove_all(partial, ignored);
  const auto copied = fill_backup(store, data, partial, stop);
  const auto renamed = copied ? rename_file(partial, whole) : copied.error();
  fs::remove_all(partial, ignored);
  if (!renamed)
    return renamed.error();
  WEIR_CHECK(sync_folder(folder));
  prune_backups(*store->snapshot(), folder, job);
  return written_backup{whole, *copied};
}

result<transaction_builder> finish_orphaned_run(const records::reader& state, const records::record_store& store,
                                                const job_key& key, std::uint64_t number, unix_ms now) {
  WEIR_TRY(const auto job, state.find<queue_job>(key));
  WEIR_TRY(const auto run, state.find<queue_run>({std::get<0>(key), std::get<1>(key), ~number}));
  if (job) {
    WEIR_TRY(auto continued, continue_stretches(state, job->value, number, now));
    if (continued)
      return *std::move(continued);
  }
  // A backup has no journal, so after a restore the journal begins after the transaction that started the run.
  const bool restored = job && run && job->value.settings.kind == "backup" && store.oldest() > run->rev;
  if (restored)
    return finish_run(state, key, number, "done", std::string{restored_run_marker}, now);
  WEIR_TRY(const bool has_advanced, job&& run ? has_stored_since(state, job->value, run->rev) : result<bool>{false});
  return finish_run(state, key, number, "failed", "The run was interrupted.", now,
                    {has_advanced ? errc::shutting_down : errc::none});
}

result<fs::path> find_external_backup(const records::reader& state, const fs::path& data, unix_ms since) {
  WEIR_TRY(const auto jobs, list_jobs(state, {}));
  for (const auto& job : jobs) {
    const auto folder = backup_folder(data, job);
    if (job.settings.kind != "backup" || is_inside_folder(folder, data))
      continue;
    if (const auto names = list_backups(folder, job); !names.empty() && names.front() >= backup_name(job, since))
      return folder / names.front();
  }
  return fs::path{};
}

result<restored_backup> restore_backup(const fs::path& backup, const fs::path& data, unix_ms now) {
  std::error_code ignored;
  if (!fs::exists(backup / "CURRENT", ignored) || !fs::is_directory(backup / "journal", ignored)
      || backup.extension() == ".partial")
    return fail(errc::not_found, "This is not a backup. Name one folder JOB.TIME that the job `backup` wrote.",
                backup.string());
  if (is_inside_folder(backup, data / "records"))
    return fail(errc::invalid_argument, "The backup is in the folder that it would replace. Move it first.",
                backup.string());
  WEIR_TRY(auto folder, open_restore_target(backup, data));
  WEIR_CHECK(bind_to_backup_network(backup, folder));
  WEIR_CHECK(copy_dataset_lists(backup / "files" / "datasets", folder.root() / "datasets"));
  fs::path aside;
  for (unsigned number = 1; aside.empty() || fs::exists(aside, ignored); ++number)
    aside = folder.root() / ("records.replaced-" + std::to_string(number));
  const auto copied = copy_verified_records(backup, aside);
  if (!copied) {
    fs::remove_all(aside, ignored);
    return copied.error();
  }
  WEIR_CHECK(mark_as_restored(aside, now));
  WEIR_CHECK(exchange_folders(aside, folder.records()));
  const bool was_empty = fs::is_empty(aside, ignored) && fs::remove(aside, ignored);
  WEIR_TRY(const auto store, records::record_store::open(folder.records()));
  WEIR_TRY(const bool is_of_cluster, cluster::is_clustered(*store->snapshot()));
  return restored_backup{*copied, was_empty ? fs::path{} : aside, is_of_cluster};
}

} // namespace weir::queue
