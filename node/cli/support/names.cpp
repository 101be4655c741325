#include "node/cli/support/names.hpp"

#include "messages/types/cid.hpp"
#include "node/cli/support/collection_owner.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/shared.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

namespace weir::cli {

namespace {

constexpr std::size_t min_prefix_length = 4, min_cid_length = 46;
/// Items that one lookup reads before it gives up.
constexpr std::size_t max_items_read = 200'000;

/// Where to look up the values of some placeholders, in the commands whose name contains `command`.
struct lookup_rule {
  std::string_view command, placeholders, noun;
  /// Routes that list the candidates. "~" is the instance. "?q" passes the text as a filter, "?after" as a start key.
  std::string_view lists;
  std::string_view ids; ///< members that identify a candidate; a name stands for the first
  std::string_view name = "name";
};

/// The first rule that fits applies.
constexpr lookup_rule lookup_rules[] = {
    {"", "INSTANCE", "instance", "/ffs/instances?q /ffs/instances/me", "id"},
    {"", "JOB", "job", "~/jobs", "id"},
    {"", "WEBHOOK", "webhook", "~/webhooks", "id", "url"},
    {"", "DEAL", "deal", "/deals?after", "uuid"},
    {"", "PIECE", "piece", "/pieces", "cid"},
    {"", "BUCKET", "bucket", "/buckets", "id"},
    {"ffs", "WALLET", "address", "~/wallets", "addr"},
    {"", "WALLET", "address", "/wallets", "addr"},
    {"ffs", "CID NEW_CID CID[/PATH]", "CID", "~/cids?q /contents?q", "cid"},
    {"pin rm", "CID", "pin", "/pins", "cid"},
    {"public", "CID", "content or pin", "/contents?q /pins", "cid"},
    {"pin add", "CID", "content", "/contents?q", "cid"},
    {"", "FILE|CONTENT|PIECE", "file, content or piece", "/contents?q /contents?after /pieces", "id cid"},
    {"reencrypt", "NAME", "content or collection", "/contents?q /contents?after /collections", "id cid"},
    {"", "CONTENT", "content", "/contents?q /contents?after", "id cid"},
    {"", "CID[/PATH]", "content or pin", "/contents?q /contents?after /pins", "cid id"},
};

struct name_match {
  std::string id, cid, owner;
  bool by_name = false;
  bool by_path = false; ///< for `weir rm`: a file in a collection has this path and this content
};

std::ptrdiff_t count_paths(const json::value& content, const std::string& path) {
  return std::ranges::count(content["paths"].items, path, [](const json::value& at) { return at["path"].text; });
}

/// Returns the items that have `text` as their name or as a prefix of an id, or nothing if no list may be read.
result<std::optional<std::vector<name_match>>> find_matches(context& c, const lookup_rule& rule,
                                                            const std::string& text) {
  const auto ids = split_at(rule.ids, ' ');
  std::vector<name_match> found;
  std::size_t read = 0;
  bool readable = false;
  for (const auto& list : split_at(rule.lists, ' ')) {
    const auto parts = split_at(list, '?');
    const auto path = list[0] == '~' ? instance_path(c) + parts[0].substr(1) : parts[0];
    auto visit = [&](const json::value& item) {
      const bool by_name = item[rule.name].text == text;
      const bool by_path = c.which().name == "rm" && count_paths(item, text) > 0;
      const auto id = std::ranges::find_if(ids, [&](const auto& member) {
        return by_name || by_path ? item.has(member)
                                  : text.size() >= min_prefix_length && item[member].text.starts_with(text);
      });
      if (id != ids.end() && item["state"].text != "removed")
        found.push_back({item[*id].text, item["cid"].text, item["owner"].text, by_name, by_path});
      return ++read <= max_items_read && (id != ids.end() || !list.ends_with("?after"));
    };
    const auto listed = c.node().each(path, parts.size() > 1 ? query{{parts[1], text}} : query{}, visit);
    if (!listed && listed.error().code != errc::forbidden && listed.error().code != errc::not_found)
      return listed.error();
    readable = readable || listed;
  }
  if (read > max_items_read)
    return fail(errc::too_large, "There are too many records to search. Give the complete id.", text);
  return readable ? std::optional{found} : std::nullopt;
}

/// The operator sees every owner's contents. Keeps those of --owner or --instance, or else the caller's own. A command
/// that only reads falls back on the others.
void prefer_own(context& c, std::vector<name_match>& found) {
  const auto instance = c.given().get("instance", "me");
  const auto owner =
      instance != "me" ? "ffs/" + instance : c.given().get("owner", owner_of_caller(c.node()).value_or(""));
  const auto foreign = [&](const name_match& m) { return !m.owner.empty() && m.owner != owner; };
  const bool is_own_only =
      takes_collection_owner(c.which()) ? c.given().has("owner") : c.which().find_option("owner") != nullptr;
  if (instance != "me" || is_own_only || !std::ranges::all_of(found, foreign))
    std::erase_if(found, foreign);
}

/// A file of one collection can have the name of another, or of a path in it. Every other verb then means the latter.
status check_no_other_meaning(context& c, const std::string& text, const std::string& id) {
  const query name{{"name", text}, {"wholeName", "1"}, {"own", "1"}, {"owner", c.given().get("owner")}};
  const auto meant = c.node().get("/resolve" + query_text(name)).value_or({});
  if (meant["kind"].text != "collection" && meant["kind"].text != "dataset")
    return {};
  return fail(errc::invalid_argument,
              "This names a collection or a data set, or a path in one, but it is also the path of a file in a "
              "collection. Use `weir collection rm`, or remove that file for good by its id: "
                  + id + ".",
              text);
}

/// The id of the content, or ID/PATH if other paths have the content too. A content keeps the name that it was uploaded
/// with when its file is renamed or deleted.
result<std::string> removal_target(context& c, const std::string& text, const std::string& id) {
  WEIR_TRY(const auto content, c.node().get("/contents/" + coded(id)));
  const auto places = places_in_collections(content);
  if (places.empty())
    return id;
  if (const auto current = count_paths(content, text); current > 0) {
    const auto& first = content["paths"].items.front();
    const auto is_elsewhere = [&first](const json::value& at) {
      return at["collection"].text != first["collection"].text || at["path"].text != first["path"].text;
    };
    if (content["paths"].items.size() == 1 && std::ranges::none_of(content["oldVersions"].items, is_elsewhere))
      return id;
    if (current == 1 && c.which().name == "rm")
      return id + "/" + text;
    return fail(errc::precondition,
                "Several paths have this content. `weir forget COLLECTION/PATH` removes one. To remove the content "
                "with all its paths and versions, give its id: "
                    + id + ".",
                text);
  }
  return fail(errc::precondition,
              "This name is not a current path of its content, which is " + places.front()
                  + (places.size() > 1 ? " and " + std::to_string(places.size() - 1) + " more" : "")
                  + ". To remove the content with all its paths and versions, give its id: " + id + ".",
              text);
}

/// A content is named after its first path. So the file that has the path now comes before the earlier versions of that
/// path, and before the files that have left it. A content outside the collections keeps its name.
status prefer_current_path(context& c, std::vector<name_match>& found) {
  if (std::ranges::none_of(found, &name_match::by_path))
    return {};
  for (const auto& m : found) {
    WEIR_TRY(const auto content, m.by_name && !m.by_path ? c.node().get("/contents/" + coded(m.id)) : json::value{});
    if (content.is_object() && places_in_collections(content).empty())
      return {};
  }
  for (auto& m : found)
    m.by_name = m.by_path;
  return {};
}

result<std::string> look_up(context& c, const lookup_rule& rule, const std::string& text) {
  WEIR_TRY(auto found, find_matches(c, rule, text));
  if (!found)
    return text; // the command reports why
  if (rule.ids.find("cid") != rule.ids.npos)
    prefer_own(c, *found);
  WEIR_CHECK(prefer_current_path(c, *found));
  const bool by_name = std::ranges::any_of(*found, &name_match::by_name);
  if (rule.noun == "bucket" ? by_name || found->empty() || text == "global"
                            : found->empty() && text.size() >= min_cid_length)
    return text; // the command chooses among the buckets of one name, or reports a damaged CID
  std::set<std::string> ids, cids;
  for (const auto& m : *found)
    if (m.by_name == by_name) {
      ids.insert(m.id);
      cids.insert(m.cid);
    }
  const std::string noun{rule.noun};
  const bool destructive = c.which().find_option("dry-run") != nullptr;
  // Text that matches nothing and begins as a CID does has the error code of a malformed CID.
  const bool expects_cid = rule.ids.find("cid") != rule.ids.npos
                           && (text.starts_with("baf") || text.starts_with("bag") || text.starts_with("Qm"));
  if (ids.empty() && c.which().name == "rm" && c.node().get("/collections/" + coded(text)))
    return fail(errc::not_found,
                "This is a collection, not a content. `weir collection delete` removes it, and `weir collection rm` "
                "some of its files.",
                text);
  if (ids.empty() && c.which().name == "rm")
    WEIR_CHECK(check_is_not_in_collection(c, text));
  if (ids.empty())
    return fail(expects_cid          ? errc::invalid_cid
                : rule.ids == "addr" ? filecoin::parse_address(text).error().code
                                     : errc::not_found,
                "No " + noun + " has this name or id, or an id with this prefix of at least 4 characters.", text);
  if (ids.size() == 1 && by_name && c.which().name == "rm")
    WEIR_CHECK(check_no_other_meaning(c, text, *ids.begin()));
  if (ids.size() == 1 && by_name && (c.which().name == "rm" || c.which().name == "api contents.remove"))
    return removal_target(c, text, *ids.begin());
  if (ids.size() == 1 && (by_name || !destructive || ids.contains(text)))
    return *ids.begin();
  if (!destructive && cids.size() == 1 && !cids.contains(""))
    return *cids.begin();
  const auto shown =
      join_with(std::vector(ids.begin(), std::next(ids.begin(), std::min<std::ptrdiff_t>(std::ssize(ids), 5))), ", ");
  if (destructive && !by_name)
    return fail(errc::invalid_argument,
                "This command removes data, so it accepts no prefix. Give the complete id: " + shown + ".", text);
  return fail(errc::invalid_argument,
              "More than one " + noun + " matches (" + std::to_string(ids.size()) + "). Give the complete id: " + shown
                  + ".",
              text);
}

status resolve_value(context& c, const std::string& placeholder, std::string& value) {
  const auto* rule = std::ranges::find_if(lookup_rules, [&](const lookup_rule& r) {
    return c.which().name.find(r.command) != std::string::npos
           && std::ranges::count(split_at(r.placeholders, ' '), placeholder) > 0;
  });
  const auto head = value.substr(0, value.find('/'));
  std::error_code unknown;
  if (rule == std::end(lookup_rules) || head.empty() || is_uuid(head) || cid::parse(head)
      || (placeholder == "INSTANCE" && value == "me") || (placeholder == "WALLET" && filecoin::parse_address(value))
      || (placeholder.find('|') != placeholder.npos && std::filesystem::exists(value, unknown)))
    return {};
  const auto name = placeholder == "CID[/PATH]" ? head : value;
  WEIR_TRY(const auto id, look_up(c, *rule, name));
  value.replace(0, name.size(), id);
  return {};
}

} // namespace

result<int> run_with_names(context& c) {
  auto& given = c.given();
  if (given.has("instance")) // the other lookups depend on it
    WEIR_CHECK(resolve_value(c, "INSTANCE", given.options["instance"][0]));
  WEIR_CHECK(apply_collection_owner(c));
  for (auto& [name, values] : given.options)
    for (auto& value : values)
      WEIR_CHECK(resolve_value(c, c.which().find_option(name)->argument, value));
  for (std::size_t i = 0; i < given.arguments.size(); ++i)
    WEIR_CHECK(resolve_value(c, c.which().placeholder(i), given.arguments[i]));
  auto outcome = c.which().run(c);
  if (!outcome)
    return with_collection_hint(c, outcome.error());
  warn_of_unknown_owner(c);
  return outcome;
}

} // namespace weir::cli
