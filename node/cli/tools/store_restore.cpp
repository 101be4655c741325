// store restore: puts a backup's records into the data folder of a stopped node.
#include "actors/queue/backups.hpp"
#include "adapters/json/writer.hpp"
#include "node/cli/tools/tools.hpp"

namespace weir::cli {

namespace {

result<int> restore_store(context& c) {
  if (!c.given().has("data"))
    return fail(errc::usage, "The data folder of a stopped node is required. Pass --data DIR.");
  const std::filesystem::path data = c.given().get("data");
  WEIR_TRY(const auto restored, queue::restore_backup(c.argument(0), data));
  const auto replaced = restored.replaced_records.string();
  if (c.json()) {
    json::writer w;
    w.begin_object().member("data", data.string()).member("revision", restored.at.value);
    c.object(w.member("replacedRecords", replaced).end_object().take());
  } else {
    c.line("Restored the records of revision " + std::to_string(restored.at.value) + " into " + data.string() + ".");
  }
  if (!replaced.empty())
    c.note("The previous records are in " + replaced
           + ". Once it starts, the node can delete the data of contents that were added after the backup.");
  c.note("Keys that were revoked after the backup work again, and disabled or deleted users are back. Repeat those "
         "steps.");
  std::error_code ignored;
  if (std::filesystem::is_empty(data / "keys", ignored))
    c.note("A backup has no wallet keys. Start the node and run `weir wallet restore < words`.");
  if (restored.is_of_cluster)
    c.note(std::string{"The records are those of a cluster. If a majority of its members still runs, "}
           + (std::filesystem::exists(data / "cluster", ignored) ? "start the node." : "join it with a new folder.")
           + " Otherwise run `weir cluster recover-majority` on this folder first.");
  else
    c.note("The node does not know the deals that were made after the backup, and can pay for those copies again.");
  return 0;
}

} // namespace

command store_restore_command() {
  return {"store restore BACKUP",
          "Replace the records of a stopped node with a backup that the job `backup` wrote.",
          "/backup/backup.20260101T000000.000Z --data ~/weir",
          restore_store,
          {{"data", "DIR", "the data folder, which is created if it is missing; required"}}};
}

} // namespace weir::cli
