// store restore: puts a backup's records into the data folder of a stopped node.
#include "actors/jobs/node_backups.hpp"
#include "adapters/json/writer.hpp"
#include "node/cli/recovery/chain_options.hpp"
#include "node/cli/recovery/recover.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "node/support/wall_clock.hpp"

namespace weir::cli {

namespace {

result<recovery::adopted_deals> adopt_after_restore(const recovery::recovery_request& request, bool is_of_cluster) {
  if (is_of_cluster)
    return fail(errc::unsupported, "The records are restored, but they are those of a cluster, so --chain cannot add "
                                   "deals to them. Repeat the command without it.");
  auto adopted = recovery::adopt_later_deals(request);
  if (!adopted)
    adopted.error().message =
        "The records are restored, but later deals are not adopted. Repeat the command before you "
        "start the node. "
        + adopted.error().message;
  return adopted;
}

result<int> restore_store(context& c) {
  if (!c.given().has("data"))
    return fail(errc::usage, "The data folder of a stopped node is required. Pass --data DIR.");
  const std::filesystem::path data = c.given().get("data");
  const bool has_chain = c.given().has("chain");
  if (!has_chain && c.given().has("explorer"))
    return fail(errc::usage, "--explorer needs --chain.");
  recovery::recovery_request request;
  if (has_chain)
    WEIR_CHECK(prepare_chain_access(c, request));
  WEIR_TRY(const auto restored, queue::restore_backup(c.argument(0), data, wall_clock()));
  for (const auto& part : missing_parts(data))
    c.note("The folder `" + part
           + "` is missing or empty. If its disk is not mounted, mount it before you start the node.");
  WEIR_CHECK(forget_parts(data));
  recovery::adopted_deals deals{.has_paused = !restored.is_of_cluster};
  if (has_chain) {
    WEIR_TRY(deals, adopt_after_restore(request, restored.is_of_cluster));
  }
  const auto replaced = restored.replaced_records.string();
  if (c.json()) {
    json::writer w;
    w.begin_object().member("data", data.string()).member("revision", restored.at.value);
    if (has_chain)
      w.member("adoptedDeals", deals.added).member("unknownDeals", deals.unknown);
    w.member("paymentsPaused", deals.has_paused);
    c.object(w.member("replacedRecords", replaced).end_object().take());
  } else {
    c.line("Restored the records of revision " + std::to_string(restored.at.value) + " into " + data.string() + ".");
    if (has_chain)
      c.line("Deals that were made after the backup and are adopted: " + std::to_string(deals.added) + ".");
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
  else if (!has_chain)
    c.note("The node does not know the deals that were made after the backup. To adopt them, "
           "repeat the command with --chain before you start the node.");
  else if (deals.unknown > 0)
    c.note("Deals of pieces that the backup does not know are neither adopted nor renewed: "
           + std::to_string(deals.unknown) + ". `weir recover` finds their contents.");
  if (deals.has_paused)
    c.note("Payments are paused, because the backup may not account for all deals and the node could buy the same "
           "copies again. Nothing is repaired or renewed until you run `weir resume`.");
  return 0;
}

} // namespace

command store_restore_command() {
  return {"store restore BACKUP",
          "Replace the records of a stopped node with a backup that the job `backup` wrote.",
          "/backup/backup.20260101T000000.000Z --data ~/weir",
          restore_store,
          {{"data", "DIR", "the data folder, which is created if it is missing; required"},
           {"chain", "URL", "adopt the deals that were made after the backup, with this Lotus node or gateway"},
           {"explorer", "URL", "as for `weir recover`; a gateway needs it"},
           {"chain-token-file", "FILE", "as for `weir node`"},
           {"chain-rate", "NUMBER", "as for `weir node`"}}};
}

} // namespace weir::cli
