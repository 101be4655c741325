// collection versions, revert, rm-version, prune, lock.
#include "node/cli/collections/collections.hpp"
#include "node/cli/support/api_command.hpp"

namespace weir::cli {

namespace {

std::string version_state(const json::value& version) {
  if (version["deleteMarker"].flag)
    return "deleted";
  std::string state = version["latest"].flag ? "current" : "old";
  if (version["lockMode"].text != "none")
    state += fill(", {lockMode} lock until {lockedUntil:time}", version);
  return version["legalHold"].flag ? state + ", legal hold" : state;
}

std::string version_size(const json::value& version) {
  return version["deleteMarker"].flag ? std::string{} : fill("{size:size}", version);
}

/// A path that has no history of its own is taken for a folder.
result<int> list_path_versions(context& c, api_request request) {
  bool is_file = false;
  if (c.given().arguments.size() > 1 && !c.argument(1).ends_with('/')) {
    WEIR_TRY(const auto first,
             c.node().get(request.path + query_text({{"path", c.argument(1)}, {"exact", "1"}, {"limit", "1"}})));
    is_file = !first["items"].items.empty();
  }
  request.parameters.emplace_back(is_file ? "exact" : "recursive", "1");
  return as_table({{"PATH", "{path}"},
                   {"VERSION", "{version}"},
                   {"STORED", "{modified:time}"},
                   {"SIZE", version_size},
                   {"VERDICT", "{verdict}"},
                   {"STATE", version_state}})(c, request);
}

result<int> revert_to_version(context& c, api_request request) {
  member_at(request.body, "source") = json_string(c.argument(1));
  return as_line("{path}  is now version {version}, a copy of {2}")(c, request);
}

result<int> remove_one_version(context& c, const api_request& request) {
  if (!c.given().has("dry-run"))
    WEIR_CHECK(request.send(c));
  return report_removal(c, c.argument(1), "the version " + c.argument(2), {});
}

result<int> change_version_lock(context& c, api_request request) {
  if (c.given().has("legal-hold") && c.given().has("no-legal-hold"))
    return fail(errc::usage, "Give either --legal-hold or --no-legal-hold.");
  if (c.given().has("no-legal-hold"))
    member_at(request.body, "legalHold").type = json::value::kind::boolean;
  return with_printer([](context& out, const json::value& version) {
    out.line(fill("{path}  {version}  ", version) + version_state(version));
  })(c, request);
}

} // namespace

void print_pruned(context& c, const json::value& outcome) {
  const auto expired = outcome["expired"].u64().value_or(0);
  c.line((c.given().has("dry-run") ? "would remove " : "removed ")
         + counted(outcome["versions"].u64().value_or(0), "old version") + fill(" ({size:size})", outcome)
         + (expired == 0 ? "" : " and " + counted(expired, "expired file")));
  if (const auto held = outcome["held"].u64().value_or(0); held != 0)
    c.line(counted(held, "version") + " held back, such as " + outcome["heldBecause"].text);
}

std::vector<command> collection_version_commands() {
  return {
      api_command("collection versions COLLECTION [PATH]", "entries.versions path exact recursive search=q",
                  "photos 2026/beach.jpg", list_path_versions),
      api_command("collection revert COLLECTION PATH VERSION", "POST /collections/{id}/copy-one path sourceVersion",
                  "photos 2026/beach.jpg 00068a1c2f3b4400", revert_to_version)
          .with_summary("Make an old version of a file the current one. The newer versions stay in its history."),
      api_command("collection rm-version COLLECTION PATH VERSION", "entries.removeVersion",
                  "photos 2026/beach.jpg 00068a1c2f3b4400", remove_one_version, {dry_run_option}),
      api_command("collection prune COLLECTION", "collections.prune", "photos --dry-run", with_printer(print_pruned)),
      api_command(
          "collection acknowledge COLLECTION", "collections.acknowledge", "home",
          as_line(
              "The backup's present extent is accepted. The earlier versions whose time has passed are removed now.")),
      api_command("collection lock COLLECTION PATH", "entries.change path tags mode=lockMode until=lockedUntil",
                  "records 2026.pdf --mode compliance --until 2036-01-01", change_version_lock,
                  {{"no-legal-hold", "", "lift the legal hold", false, {}, not_sent}})
          .with_summary("Set the retention or the legal hold of a version, in a collection with object lock."),
  };
}

} // namespace weir::cli
