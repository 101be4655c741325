#include "actors/vaults/vault_requests.hpp"

#include "actors/model/catalog/vault_state.hpp"
#include "storage/records/sync_run_table.hpp"

namespace weir::vaults {

void vault_run_view::describe(schema::builder& f) {
  f.named("VaultRun");
  f("collection", name, "The collection's name.");
  f("owner", owner, "Its owner.");
  f("run", number, "The number of the run.");
  f("ended", ended, "When the run ended.");
  f("started", started, "When it began, which is the time that names it.").since(10);
}

result<vault_view> vault_view::of(const records::reader& state, const vault& record) {
  vault_view view{record};
  view.is_syncing = record.syncs.is_open();
  view.is_checking = record.checks.is_open();
  view.is_pruning = record.prunes.is_open();
  WEIR_TRY(view.gaps, find_gaps(state, record));
  view.is_up_to_date = view.gaps.empty();
  view.state = !record.is_attached                                      ? "absent"
               : record.is_read_only                                    ? "read-only"
               : record.problem.any()                                   ? "failing"
               : record.totals.missing > 0 || record.written.value == 0 ? "filling"
                                                                        : "ready";
  for (const auto& run : record.runs) {
    WEIR_TRY(const auto parent, state.find<collection>(run.collection));
    WEIR_TRY(const auto known, state.find<sync_run>({run.collection, ~run.number}));
    if (parent)
      view.complete.push_back({run, parent->value.name, parent->value.owner, known ? known->value.started : run.ended});
  }
  return view;
}

void vault_view::describe(schema::builder& f) {
  f.named("Vault");
  f("name", name);
  f("place", place, "A folder on the node's machine, or s3://BUCKET/PREFIX.");
  f("state", state).one_of("ready filling failing read-only absent");
  f("problem", problem, "Why it is failing, read-only or absent.");
  f("runs", complete, "For each collection, the newest run that the vault and the seed words bring back whole.");
  f("written", written, "The time of the records in its catalog; 0 before the first.");
  f("seen", seen, "When it was last attached, to the hour.");
  f("checked", checked, "When files were last read back, by the daily sample or a check; 0 for never.");
  f("pieces", totals.pieces, "Its intact pieces.");
  f("size", totals.bytes, "Their size.").in(schema::unit::bytes);
  f("missing", totals.missing, "The needed pieces that it lacked when it was last seen.");
  f("leftOut", totals.left_out, "Plain pieces and the CARs of data sets, which it does not take.");
  f("damaged", damaged, "The files that were found damaged or gone since the last check began.");
  f("syncing", is_syncing, "A requested sync has not ended.");
  f("checking", is_checking, "A requested check has not ended.");
  f("allowPlain", allows_plain);
  f("keepAll", keeps_all);
  f("expectEvery", expect_every_s).in(schema::unit::seconds);
  f("warnings", warnings, "About its place; only in the response that adds it.");
  f("upToDate", is_up_to_date, "It has the newest run of every collection and every upload, of all that it takes.")
      .since(10);
  f("lacks", gaps, "Otherwise, some of what it lacks, as in `the newest run of home`.").since(10);
  f("lostFiles", lost_files,
    "Up to 20 of the files that it cannot bring back, because their pieces are damaged or gone.")
      .since(10);
  f("sharesDisk", shares_disk, "The node's folder or a backup's source, if that is on the same file system.").since(10);
  f("pruning", is_pruning, "A requested prune has not ended.").since(10);
  f("url", endpoint.url, "Its own S3 endpoint; empty for that of [dataset_s3].").since(10);
  f("protection", protection,
    "What its bucket protects against, and whether deletions free room; only in the response that adds it.")
      .since(10);
}

void add_vault_request::describe(schema::builder& f) {
  f("name", name, "Up to 32 letters, digits, '-' and '_'.").required();
  f("place", place,
    "An absolute path on the node's machine, or s3://BUCKET/PREFIX. It must be empty, or a vault of this seed. "
    "A vault that the node has is moved there.")
      .required();
  f("allowPlain", allows_plain, "Also take the pieces that are not encrypted.");
  f("keepAll", keeps_all, "Never delete a file in it.");
  f("expectEvery", expect_every_s, "Warn when it has been absent for this long (default: 30d).")
      .in(schema::unit::seconds);
  f("url", endpoint.url, "The S3 endpoint of this vault (default: that of [dataset_s3], with its key).").since(10);
  f("region", endpoint.region, "The region of its bucket.").since(10);
  f("credentialsFile", endpoint.credentials_file,
    "The file with its key on the node's machine, as for `credentials_file` in [dataset_s3].")
      .since(10);
  f("profile", endpoint.profile, "The profile in its credentials file.").since(10);
}

void named_vault_request::describe(schema::builder& f) {
  f("name", name, "The vault's name.");
}

void remove_vault_request::describe(schema::builder& f) {
  named_vault_request::describe(f);
  f("force", is_forced, "Do so even if it has the only copy of some data.").in_query().since(10);
}

void sync_vault_request::describe(schema::builder& f) {
  named_vault_request::describe(f);
  f("takeOver", takes_over,
    "Write to a vault that has changes which this node lacks. Its catalog keeps them for 30 days.")
      .since(10);
}

} // namespace weir::vaults
