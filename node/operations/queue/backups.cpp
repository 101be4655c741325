// The operation behind `weir backup`. It examines the folder as the node's user, before the job is saved.
#include "actors/folder_sync/mount_table.hpp"
#include "actors/queue/folder_backups.hpp"
#include "node/operations/core/operation.hpp"
#include "storage/datasets/source_folder.hpp"
#include "storage/import/ignore_rules.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/support/file.hpp"

namespace weir::api::backup_ops {

namespace fs = std::filesystem;

struct backup_view : queue::job_view {
  std::vector<std::string> left_out;
  void describe(schema::builder& f) {
    job_view::describe(f);
    f.named("Backup");
    f("leftOut", left_out, "The file systems that are mounted below the folder now, and are not stored.");
  }
};

struct examined_folder {
  std::string path, default_name;
  std::vector<std::string> left_out{};
};

result<examined_folder> examine(const std::string& given) {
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
            + ". A backup runs on the node's machine, as the node's user. For any other folder, use `weir sync`.",
        given);
  WEIR_CHECK(check_outside_data_folders(path));
  const bool is_home = path.parent_path() == "/home" || fs::equivalent(path, expand_pattern("~/"), failed);
  examined_folder found{path.string(), is_home ? "home" : path.has_filename() ? path.filename().string() : "root"};
  for (const auto& inside : folder_sync::mount_table{found.path, {.one_file_system = true}}.skipped())
    found.left_out.push_back(datasets::printable_path((path / inside).parent_path().string()));
  return found;
}

task<backup_view> put(const context& c, const queue::backup_settings& q) {
  WEIR_AWAIT(auto folder, c.run_blocking(pool_lane::read, [source = q.source] { return examine(source); }));
  queue::put_backup_request request{q, folder.default_name};
  request.source = folder.path;
  WEIR_AWAIT(auto job, c.ask(std::move(request)));
  co_return backup_view{std::move(job), std::move(folder.left_out)};
}

operations table() {
  return {define<put>(
      "queue.backup", "POST /queue/backups", allow::admin, "Back up a folder daily, starting now.",
      {.description =
           "It saves a folder job that mirrors the folder into a collection with versions, and leaves out "
           "caches and other file systems. For a folder that has a backup, it changes the given settings."})};
}

} // namespace weir::api::backup_ops
