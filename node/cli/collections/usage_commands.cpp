// du and forget: what a collection stores, and removing a path from its history.
#include "adapters/json/build.hpp"
#include "node/cli/store/contents.hpp"
#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/shared.hpp"
#include "storage/import/ignore_rules.hpp"

namespace weir::cli {

namespace usage_command {

result<resolved_name> resolve_stored_path(context& c, bool removes) {
  const auto& text = c.argument(0);
  WEIR_TRY(auto name, resolve_name(c, text, {.prefer = "collection", .own = removes, .exact = removes}));
  if (name.kind != "collection")
    return fail(errc::usage, "This command needs a collection, such as a backup. See `weir collection ls`.", text);
  if (text.starts_with(name.name + "@") || !name.time.empty())
    return fail(errc::usage, "This command covers all versions. Leave out the time.", text);
  name.path = stored_path_of(name);
  return name;
}

result<int> du(context& c) {
  WEIR_TRY(const auto name, resolve_stored_path(c, false));
  const query parameters{{"path", name.path}, {"limit", c.given().get("limit")}};
  WEIR_TRY(const auto usage, c.node().get(name.route() + "/usage" + query_text(parameters)));
  if (usage["files"].items.empty() && !name.path.empty()) // an empty folder has an entry
    if (!c.node().get(name.route() + "/entry" + query_text({{"path", name.path + "/"}})))
      return fail(errc::not_found, "The collection has no file or old version at this path.", c.argument(0));
  if (c.json())
    return c.print(usage, "");
  auto rows = usage["folders"].items;
  rows.insert(rows.end(), usage["files"].items.begin(), usage["files"].items.end());
  const auto path = [&name](const json::value& row) {
    return name.name + "/" + row["path"].text + (row["files"].u64() == 0U ? "  (deleted)" : "");
  };
  print_table(c,
              {{"SIZE", "{size:size}"},
               {"FILES", "{files}"},
               {"OLD SIZE", "{oldVersionsSize:size}"},
               {"OLD VERSIONS", "{oldVersions}"},
               {"PATH", path}},
              rows);
  const auto& total = usage["total"];
  c.line(name.label() + " has " + counted(total["files"].u64().value_or(0), "file") + fill(" ({size:size}) and ", total)
         + counted(total["oldVersions"].u64().value_or(0), "old version") + fill(" ({oldVersionsSize:size}).", total));
  return 0;
}

result<int> forget(context& c) {
  WEIR_TRY(const auto name, resolve_stored_path(c, true));
  WEIR_TRY(const auto removed, forget_path(c, name.id, name.label(), json::object({{"path", name.path}})));
  const auto runs = c.node().get(name.route() + "/runs?limit=1").value_or({});
  for (const auto& run : runs["items"].items) {
    c.note("The runs that had this path are then no longer whole, so make a new one.");
    if (removed["files"].u64() == 0U)
      continue;
    const bool is_backup = run["isBackup"].boolean();
    c.note("The next run stores the path again if its folder still has it."
           + (is_backup ? " `weir backup " + shell_word(run["source"].text) + " --add-exclude "
                              + shell_word("/" + literal_pattern(name.path)) + "` leaves it out."
                        : ""));
  }
  return 0;
}

} // namespace usage_command

std::vector<command> usage_commands() {
  return {{"du COLLECTION[/PATH]",
           "List the largest subfolders and files of a collection or a folder in it, with their old versions.",
           "home/Videos",
           usage_command::du,
           {{"limit", "N", "list this many folders, and as many files (default: 10)"}}},
          {"forget COLLECTION/PATH",
           "Remove a file or folder from a collection for good, with all its old versions. Copies at other paths stay.",
           "home/Downloads --dry-run",
           usage_command::forget,
           {dry_run_option}}};
}

} // namespace weir::cli
