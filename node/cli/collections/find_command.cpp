// find: searches the present, renamed and deleted paths of collections.
#include "node/cli/collections/find_command.hpp"

#include "messages/types/times.hpp"
#include "node/cli/support/resolved_name.hpp"
#include "node/cli/support/shared.hpp"

namespace weir::cli {

namespace find_paths_command {

/// What `weir get` takes for the file. A deleted one needs the time at which its last version was stored.
std::string selecting_name(const json::value& match) {
  const auto ms = match["modified"].i64().value_or(0);
  const auto time = format_utc(ms / 1000, "@%Y-%m-%dT%H:%M:%S.") + std::to_string(1000 + ms % 1000).substr(1) + "Z";
  const auto& state = match["state"].text;
  if (state == "renamed")
    return fill("{collectionName}/{renamedTo}  (was {path})", match);
  return match["collectionName"].text + (state == "deleted" ? time : "") + "/" + match["path"].text;
}

result<std::vector<list_source>> searched_collections(context& c) {
  const auto& pattern = c.argument(0);
  std::vector<list_source> sources;
  if (c.given().arguments.size() == 1) {
    const auto owner = c.given().get("owner");
    WEIR_CHECK(c.node().each("/collections", {{"owner", owner}}, [&](const json::value& each) {
      if (owner.empty() || each["owner"].text == owner) // the node lists a plain user's own instead
        sources.push_back({"/collections/" + each["id"].text + "/find", {{"q", pattern}}});
      return true;
    }));
    if (sources.empty() && !owner.empty())
      return fail(errc::not_found, "This owner has no collection that you may read. See `weir user ls`.", owner);
    if (sources.empty() && !c.json())
      c.note("You have no collections. The operator can search those of a user with --owner.");
    return sources;
  }
  WEIR_TRY(const auto name, resolve_name(c, c.argument(1), {.prefer = "collection"}));
  if (name.kind != "collection" || !name.time.empty())
    return fail(errc::usage, "Give a collection, without @TIME. `weir search` searches a data set.", c.argument(1));
  sources.push_back({name.route() + "/find", {{"q", pattern}, {"path", name.path}}});
  return sources;
}

result<int> run(context& c) {
  if (c.argument(0).empty())
    return fail(errc::usage, "The pattern is empty. Give a part of a path, or a pattern such as '*.jpg'.");
  WEIR_TRY(const auto sources, searched_collections(c));
  const auto changed = [](const json::value& match) {
    return fill(match["removed"].i64().value_or(0) != 0 ? "{removed:minute}" : "{modified:minute}", match);
  };
  return list_all(c, sources,
                  {{"STATE", "{state}"}, {"SINCE", changed}, {"SIZE", "{size:size}"}, {"NAME", selecting_name}});
}

} // namespace find_paths_command

std::vector<command> find_commands() {
  return {{"find PATTERN [COLLECTION[/PATH]]",
           "Search the present, renamed and deleted paths of your collections, or of one. PATTERN is a part of a path, "
           "or a shell pattern. Each match has the NAME that `weir get` takes.",
           "'*.jpg' photos",
           find_paths_command::run,
           {limit_option}}};
}

} // namespace weir::cli
