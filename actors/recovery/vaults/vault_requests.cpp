#include "actors/recovery/vaults/vault_requests.hpp"

namespace weir::vaults {

void vault_run_view::describe(schema::builder& f) {
  f.named("VaultRun");
  f("collection", name, "The collection's name.");
  f("owner", owner, "Its owner.");
  f("run", number, "The number of the run.");
  f("ended", ended, "When the run ended.");
}

vault_view vault_view::of(const records::reader& state, const vault& record) {
  vault_view view{record};
  view.is_syncing = record.syncs.is_open();
  view.is_checking = record.checks.is_open();
  view.state = !record.is_attached                                      ? "absent"
               : record.is_read_only                                    ? "read-only"
               : record.problem.any()                                   ? "failing"
               : record.totals.missing > 0 || record.written.value == 0 ? "filling"
                                                                        : "ready";
  for (const auto& run : record.runs)
    if (const auto parent = state.get<collection>(run.collection))
      view.complete.push_back({run, parent->value.name, parent->value.owner});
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
}

void add_vault_request::describe(schema::builder& f) {
  f("name", name, "Up to 32 letters, digits, '-' and '_'.").required();
  f("place", place,
    "An absolute path on the node's machine, or s3://BUCKET/PREFIX. It must be empty, or a vault of this seed.")
      .required();
  f("allowPlain", allows_plain, "Also take the pieces that are not encrypted.");
  f("keepAll", keeps_all, "Never delete a file in it.");
  f("expectEvery", expect_every_s, "Warn when it has been absent for this long (default: 30d).")
      .in(schema::unit::seconds);
}

void named_vault_request::describe(schema::builder& f) {
  f("name", name, "The vault's name.");
}

} // namespace weir::vaults
