#include "actors/collections/version_requests.hpp"

namespace weir::collections {

void change_version_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f("version", version, "The id of a version. The default is the current one.");
  f("tags", tags, "Tags that replace the earlier ones.");
  f("lockMode", lock, "The mode of its retention. `none` removes the retention.");
  f("lockedUntil", locked_until, "When the retention ends.").in(schema::unit::time_ms);
  f("legalHold", legal_hold, "Forbid its removal until the hold is lifted.");
  f("bypassGovernance", bypass_governance, "Shorten or change a retention in governance mode.");
}

void remove_version_request::describe(schema::builder& f) {
  entry_request::describe(f);
  f.fields().back().in_query();
  f("version", version, "The id of a version or of a delete marker.").required().in_query();
  f("bypassGovernance", bypass_governance, "Remove it despite a retention in governance mode.").in_query();
}

void restored_entries::describe(schema::builder& f) {
  f("restored", restored, "The number of entries that got an earlier version back.");
  f("deleted", deleted);
}

void restore_folder_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("path", path, "The folder. The default is the whole collection.");
  f("asOf", as_of, "Restore the files of this time. Without it, each deleted file gets its last version back.")
      .in(schema::unit::time_ms);
  f("deleteNewer", delete_newer, "With `asOf`: delete the files that have no kept version of that time.");
}

void prune_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("dryRun", dry_run, "Only count what would be removed.");
}

void set_document_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("name", name, "The name of the setting, such as `cors`.").required();
  f("text", text, "Its value. An empty text removes it.");
}

} // namespace weir::collections
