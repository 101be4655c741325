// ls: the caller's contents, a folder of any kind of object, or its versions.
#include "messages/types/times.hpp"
#include "node/cli/collections/named_tree.hpp"
#include "node/cli/recovery/vault_api.hpp"
#include "node/cli/store/contents.hpp"
#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/support/named_commands.hpp"

#include <algorithm>
#include <iostream>

#include <unistd.h>

namespace weir::cli {

namespace list_command {

bool is_folder(const json::value& e) {
  return e["type"].text == "dir" || e["type"].text == "folder" || e["path"].text.ends_with('/');
}

std::string type_text(const json::value& e) {
  return e["deleteMarker"].boolean() ? "deleted"
         : is_folder(e)              ? "dir"
         : e["symlink"].boolean()    ? "symlink"
                                     : e["type"].text;
}

std::string size_cell(const json::value& e) {
  return is_folder(e) || e["deleteMarker"].boolean() ? "-" : fill("{size:size}", e);
}

std::string time_cell(const std::optional<std::int64_t>& seconds) {
  return seconds ? minute_text(*seconds) : "-";
}

/// The time of the source file, or else of the upload.
std::string entry_time(const json::value& e) {
  const auto mtime = parse_entry_mtime(e["metadata"]["x-amz-meta-mtime"].text);
  return mtime ? minute_text(mtime->seconds) : fill("{modified:minute}", e);
}

std::string last_name(const json::value& e) {
  const auto& path = e["path"].text;
  const auto slash = path.size() < 2 ? std::string::npos : path.rfind('/', path.size() - 2);
  return path.substr(slash + 1) + (e["type"].text == "dir" ? "/" : "");
}

int print_items(context& c, const std::vector<column>& columns, const std::vector<json::value>& items) {
  if (!c.json())
    print_table(c, columns, items);
  else
    for (const auto& item : items)
      c.object(item);
  return 0;
}

result<int> list_dag(context& c, const resolved_name& name) {
  return list_all(c, {{name.route() + "/files", {{"path", name.path}}}},
                  {{"CID", "{cid}"},
                   {"TYPE", "{type}"},
                   {"SIZE", size_cell},
                   {"MODIFIED", [](const json::value& e) { return time_cell(e["mtime"]["seconds"].i64()); }},
                   {"NAME", [](const json::value& e) { return e["name"].text + (is_folder(e) ? "/" : ""); }}});
}

result<int> list_collection(context& c, const resolved_name& name) {
  std::vector<json::value> items;
  WEIR_CHECK(each_collection_entry(c, name, false, [&](const json::value& e) {
    if (e["path"].text != name.path + "/")
      items.push_back(e);
  }));
  const auto verdict = [](const json::value& e) { return e["verdict"].text.empty() ? "-" : e["verdict"].text; };
  return print_items(
      c,
      {{"TYPE", type_text}, {"SIZE", size_cell}, {"MODIFIED", entry_time}, {"VERDICT", verdict}, {"NAME", last_name}},
      items);
}

result<int> list_dataset(context& c, const resolved_name& name) {
  const std::vector<column> columns{{"TYPE", "{type}"},
                                    {"SIZE", "{size:size}"},
                                    {"MODIFIED", [](const json::value& e) { return time_cell(e["mtime"].i64()); }},
                                    {"NAME", last_name}};
  const query at{{"path", stored_path_of(name)}};
  WEIR_TRY(const auto entry, c.node().get(name.route() + "/entry" + query_text(at)));
  if (!is_folder(entry))
    return print_items(c, columns, {entry});
  return list_all(c, {{name.route() + "/files", at}}, columns);
}

/// With milliseconds, so that it selects this version as the TIME of a name.
std::string stored_time(const json::value& e) {
  const auto ms = e["modified"].i64().value_or(0);
  return format_utc(ms / 1000, "%Y-%m-%dT%H:%M:%S.") + std::to_string(1000 + ms % 1000).substr(1) + "Z";
}

result<int> list_versions(context& c, const resolved_name& name) {
  if (name.kind != "collection" || !name.time.empty())
    return fail(errc::usage, "--versions needs a collection, without @TIME.", c.argument(0));
  WEIR_TRY(const auto file, name.path.empty() ? json::value{}
                                              : c.node().get(name.route() + "/versions"
                                                             + query_text({{"path", name.path}, {"exact", "1"}})));
  std::vector<list_source> sources{{name.route() + "/versions", {{"path", name.path}, {"recursive", "1"}}}};
  if (!file["items"].items.empty())
    sources.insert(sources.begin(), list_source{name.route() + "/versions", {{"path", name.path}, {"exact", "1"}}});
  const auto state = [](const json::value& e) {
    return e["deleteMarker"].boolean() ? "deleted" : e["latest"].boolean() ? "current" : "old";
  };
  const auto verdict = [](const json::value& e) { return e["verdict"].text.empty() ? "-" : e["verdict"].text; };
  return list_all(c, sources,
                  {{"STORED", stored_time},
                   {"STATE", state},
                   {"SIZE", size_cell},
                   {"VERDICT", verdict},
                   {"VERSION", "{version}"},
                   {"PATH", "{path}"}});
}

/// One row for each collection and data set, and then the other contents.
result<int> list_overview(context& c) {
  std::vector<json::value> items;
  const auto owner = c.given().get("owner");
  for (const auto& route : {list_source{"/collections", {{"owner", owner}}}, list_source{"/datasets", {}}}) {
    const auto listed = c.node().each(route.path, route.what, [&](const json::value& item) {
      if (owner.empty() || item["owner"].text == owner)
        items.push_back(item);
      return true;
    });
    if (!listed && listed.error().code != errc::forbidden && listed.error().code != errc::not_found)
      return listed.error();
  }
  if (items.empty())
    return list_own_contents(c);
  const auto by_kind = [](const char* collection, const char* dataset) {
    return [collection, dataset](const json::value& item) {
      return fill(item.has("entries") ? collection : dataset, item);
    };
  };
  print_table(c,
              {{"KIND", by_kind("collection", "data set")},
               {"VERDICT", "{verdict}"},
               {"ENTRIES", by_kind("{entries}", "{files}")},
               {"SIZE", by_kind("{size:size}", "{bytes:size}")},
               {"ADDED", "{created:minute}"},
               {"NAME", "{name}"}},
              items);
  WEIR_TRY(const auto others, c.node().get("/contents?standalone=1&limit=1"));
  if (others["items"].items.empty() && others["next"].text.empty())
    return 0;
  c.line("");
  return list_own_contents(c, true);
}

/// The collections, and then the other contents.
result<int> list_vault(context& c) {
  std::vector<json::value> items;
  const auto owner = c.given().get("owner");
  for (const char* route : {"/collections", "/contents"})
    WEIR_CHECK(c.node().each(route, {}, [&](const json::value& item) {
      if (owner.empty() || item["owner"].text == owner)
        items.push_back(item);
      return true;
    }));
  const auto kind = [](const json::value& item) { return item.has("entries") ? "collection" : "content"; };
  return print_items(c,
                     {{"KIND", kind},
                      {"SIZE", "{size:size}"},
                      {"ADDED", "{created:minute}"},
                      {"OWNER", "{owner}"},
                      {"NAME", "{name}"}},
                     items);
}

result<int> run(context& c) {
  const auto& given = c.given();
  const bool versions = given.has("versions");
  const bool has_filter = std::ranges::any_of(c.which().options, [&](const option& o) {
    return o.name != "versions" && o.name != "owner" && !o.name.starts_with("vault") && given.has(o.name);
  });
  const bool is_plain = !has_filter && !versions;
  if (given.has("vault") && has_filter)
    return fail(errc::usage, "The filter and sort options cannot be combined with --vault.");
  if (given.arguments.empty() && is_plain && given.has("vault"))
    return list_vault(c);
  if (given.arguments.empty() && is_plain && !c.json() && &c.out() == &std::cout && ::isatty(STDOUT_FILENO) == 1)
    return list_overview(c);
  if (given.arguments.empty())
    return versions ? fail(errc::usage, "--versions needs the name of a collection.") : list_own_contents(c);
  if (has_filter)
    return fail(errc::usage, "The filter and sort options cannot be combined with a name.");
  WEIR_TRY(auto name, resolve_name(c, c.argument(0), {.prefer = versions ? "collection" : ""}));
  if (name.kind == "collection")
    name.path = stored_path_of(name);
  if (versions)
    return list_versions(c, name);
  return name.is_dag() ? list_dag(c, name) : name.kind == "dataset" ? list_dataset(c, name) : list_collection(c, name);
}

} // namespace list_command

std::vector<command> list_commands() {
  return {with_vault_option(
      {"ls [NAME[@TIME][/PATH]]",
       "List your contents, or a folder of a content, a collection or a data set.",
       "photos/2024",
       list_command::run,
       {{"state", "STATE",
         "filter by state: stored, in_bucket, packed, proposed, published, active, degraded, failed or removed"},
        {"bucket", "BUCKET", "filter by bucket"},
        {"search", "TEXT", "filter by a part of the name or of a path in a collection, or a CID prefix"},
        {"sort", "ORDER", "newest first, largest first, or by name", false, {"created", "size", "name"}},
        {"standalone", "", "leave out the contents that are part of a collection or a data set"},
        {"all", "", "list every content on a terminal too, where a collection or data set is otherwise one row"},
        {"versions", "", "list every kept version of the files at or below a path of a collection"}}})};
}

} // namespace weir::cli
