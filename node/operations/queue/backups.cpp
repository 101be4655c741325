// The operation behind `weir backup`. It examines the folder as the node's user, before the job is saved.
#include "actors/backup/folder_backups.hpp"
#include "actors/collections/folder_sync/mount_table.hpp"
#include "actors/model/cluster/context.hpp"
#include "node/operations/core/operation.hpp"
#include "node/support/backup_source.hpp"
#include "node/support/folder_identity.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/import/ignore_rules.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

namespace weir::api::backup_ops {

namespace fs = std::filesystem;

struct backup_view : queue::job_view {
  std::vector<std::string> left_out;
  std::uint64_t missing = 0;
  std::vector<std::string> dropped;
  std::string moved_from;
  void describe(schema::builder& f) {
    job_view::describe(f);
    f.named("Backup");
    f("leftOut", left_out, "The file systems that are mounted below the folder now, and are not stored.");
    f("missingFiles", missing, "For a backup that was paused or moves, the stored files that its next run deletes.");
    f("droppedExcludes", dropped, "The patterns that were saved before, and that `exclude` lacks.");
    f("movedFrom", moved_from, "The folder that the backup had before, if that is another.").omit_empty();
  }
};

struct examined_folder {
  queue::put_backup_request request;
  std::vector<std::string> left_out{};
  queue::backup_preview preview{};
};

result<examined_folder> examine(const context& c, const queue::backup_settings& q) {
  const auto& given = q.source;
  const fs::path named = given.starts_with('~') ? expand_pattern(given + "/") : given;
  if (!named.is_absolute())
    return fail(errc::invalid_argument, "`source` must be an absolute path, or start with ~/.", given);
  std::error_code failed;
  const auto path = fs::canonical(named, failed);
  if (!failed)
    std::ignore = fs::directory_iterator{path, failed};
  if (failed)
    return fail(
        errc::invalid_argument,
        "The node cannot read the folder: " + failed.message()
            + ". A backup runs on the node's machine, as the node's user. For any other folder, pass --from-here "
              "or use `weir sync`.",
        given);
  if (!folder_identity(path.string()).starts_with(q.caller_folder))
    return fail(errc::precondition,
                "The node has another folder at this path than this command sees, and a backup would store the node's. "
                "To store yours, pass --from-here or use `weir sync`. To back up the node's folder, pass --on-node.",
                given);
  WEIR_CHECK(check_outside_data_folders(path));
  const auto source = typed_source(named);
  examined_folder found{{q, default_backup_name(source), path.string()}};
  auto& request = found.request;
  request.source = source.string();
  WEIR_TRY(const auto jobs, queue::list_jobs(*c.newest(), queue::node_owner));
  for (const auto& job : jobs)
    if (job.settings.kind == "folder" && fs::canonical(job.settings.source, failed) == path)
      request.aliases.push_back(job.settings.source);
  for (auto* patterns : {request.exclude ? &*request.exclude : nullptr, &request.add_exclude, &request.remove_exclude})
    for (auto& pattern : patterns != nullptr ? std::span{*patterns} : std::span<std::string>{})
      pattern = with_source_spelling(pattern, source);
  WEIR_TRY(found.preview, queue::preview_backup(*c.newest(), request, c.node->cluster ? c.node->cluster->self : ""));
  for (const auto& inside : folder_sync::mount_table{request.source, {.one_file_system = true}}.skipped())
    found.left_out.push_back(datasets::printable_path((path / inside).parent_path().string()));
  return found;
}

task<backup_view> put(const context& c, const queue::backup_settings& q) {
  const auto examine_folder = [c, q] { return examine(c, q); };
  WEIR_AWAIT(auto folder, c.run_blocking(pool_lane::read, examine_folder));
  auto& preview = folder.preview;
  WEIR_CO_TRY(auto job, queue::job_view::of(*c.newest(), preview.job));
  if (!q.dry_run) {
    WEIR_AWAIT(job, c.ask(std::move(folder.request)));
  }
  co_return backup_view{std::move(job), std::move(folder.left_out), preview.missing, std::move(preview.dropped),
                        std::move(preview.moved_from)};
}

operations table() {
  return {define<put>(
      "queue.backup", "POST /queue/backups", allow::admin, "Back up a folder daily, starting now.",
      {.description =
           "It saves a folder job that mirrors the folder into a collection with versions, and leaves out "
           "caches and other file systems. For a folder that has a backup, it changes the given settings."})};
}

} // namespace weir::api::backup_ops
