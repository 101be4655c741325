// What ls, status, explain, offload and restore do with contents, and rm.
#include "node/cli/store/contents.hpp"

#include "adapters/json/build.hpp"
#include "adapters/json/writer.hpp"
#include "node/cli/store/wait.hpp"
#include "node/cli/support/copy_texts.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

/// A bucket that was collected is known only by its contents.
result<std::vector<std::string>> bucket_ids(client& node, const std::string& name) {
  std::vector<std::string> ids;
  auto called = buckets_called(node, name);
  if (!called) {
    WEIR_TRY(auto page, node.get("/contents" + query_text({{"bucket", name}, {"limit", "1"}})));
    if (page["items"].items.empty())
      return called.error();
    return std::vector{name};
  }
  for (const auto& b : *called)
    ids.push_back(b["id"].text);
  return ids;
}

/// The state, with a note if the data is lost or at risk.
std::string state_text(const json::value& content) {
  const auto& verdict = content["verdict"].text;
  return content["state"].text + (verdict == "lost" ? " (lost)" : verdict == "at-risk" ? " (at risk)" : "");
}

/// Completes the sentence "NAME is ...".
std::string verdict_phrase(const json::value& explanation, const json::value& content) {
  const auto& verdict = explanation["verdict"].text;
  if (verdict == "lost" || verdict == "at-risk")
    return verdict == "lost" ? "lost." : "at risk.";
  if (explanation["safe"].boolean())
    return "safe.";
  if (verdict == "unprotected")
    return content["copies"].u64() == 0 ? "no longer protected by deals." : "not protected by deals.";
  return "not yet safe.";
}

bool is_warm_deal(const json::value& d) {
  return d["kind"].text == "warm";
}

/// The results of the checks of one deal in a few words.
std::string check_text(const json::value& d) {
  if (d["fateUnknown"].boolean())
    return "fate unknown";
  if (d["state"].text != "active")
    return "-";
  std::string text = d["check"].text == "passed"   ? "retrievable"
                     : d["check"].text == "failed" ? "not retrievable"
                                                   : "unchecked";
  if (!d["keepUnsealed"].boolean())
    text += ", sealed-only";
  return d["copy"]["doubts"].text.empty() ? text : text + ", " + d["copy"]["doubts"].text;
}

void show_deals(context& c, const json::value& content) {
  const auto began = chain_began(c);
  const auto& deals = content["deals"].items;
  std::vector<column> columns{{"PROVIDER", "{provider}"},
                              {"DEAL", [](const json::value& d) { return is_warm_deal(d) ? "warm" : fill("{id}", d); }},
                              {"STATE", "{state}"}};
  columns.append_range(term_columns(began));
  columns.push_back(day_column("CHECKED", "checkedAt", began));
  columns.emplace_back("RETRIEVAL", check_text);
  if (std::ranges::any_of(deals, is_warm_deal))
    columns.emplace_back(
        "LAST PROOF", [day = day_column("", "provenAt", began).cell](const json::value& d) { return day(d["warm"]); });
  print_table(c, columns, deals, "  ");
}

void show_status(context& c, const json::value& content) {
  c.line(content["cid"].text + "  " + content["name"].text);
  c.line("  verdict  " + verdict_text(content));
  c.line("  state    " + state_text(content) + ", " + copies_text(has_only_vaults(c.node()), content));
  c.line(fill("  size     {size:size}, ", content) + (content["local"].boolean() ? "stored locally" : "offloaded"));
  if (!content["bucket"].text.empty())
    c.line("  bucket   " + content["bucket"].text);
  if (content["state"].text == "in_bucket")
    print_bucket_wait(c, content["id"].text, "  waiting  ");
  for (const auto& piece : content["pieces"].items)
    c.line("  piece    " + piece.text);
  if (content["problem"]["code"].text != "none")
    c.line("  problem  " + content["problem"]["code"].text + ": " + content["problem"]["message"].text);
  show_deals(c, content);
}

std::string sentence_of_pin(const json::value& p) {
  return fill("Pinned by {owner} since {created:time} ({mode}): {blocks} blocks, {bytes:size}, stored on this node.",
              p);
}

/// What is no content may be pinned, by everybody whom the caller may know of. `otherwise` is why it is none.
result<int> show_pinned(context& c, const std::string& name, const error& otherwise) {
  if (otherwise.code != errc::not_found)
    return otherwise;
  auto pins = c.node().get("/pins" + query_text({{"cid", name}}));
  if (!pins || (*pins)["items"].items.empty())
    return otherwise;
  if (c.json()) {
    json::writer w;
    w.begin_object()
        .member("cid", name)
        .member("state", "pinned")
        .key("pins")
        .raw((*pins)["items"].dump())
        .end_object();
    c.object(w.take());
    return 0;
  }
  c.line(name + " is pinned, but is not a content.");
  for (const auto& p : (*pins)["items"].items)
    c.line("  " + sentence_of_pin(p));
  c.line("  A pin makes no deals. To store the data with providers, download it with `weir get` and run `weir add`.");
  return 0;
}

/// What holds a piece up names the providers that refused it.
bool is_told(const json::value& explanation, const json::value& rejection) {
  auto told = rejection["provider"].text + ": " + rejection["reason"].text;
  auto& all = explanation["sentences"].items;
  return std::any_of(all.begin(), all.end(), [&](auto& x) { return x.text.find(told) != std::string::npos; });
}

/// What is changed is the caller's own. An operator sees everybody's: the others' are meant only with --owner, or
/// by their id.
result<std::vector<json::value>> meant_contents(context& c, const std::string& name) {
  WEIR_TRY(auto found, contents_of(c.node(), name));
  auto named = c.given().get("owner");
  if (named.empty() && found.front()["id"].text == name)
    return found;
  WEIR_TRY(auto owner, named.empty() ? owner_of_caller(c.node()) : result<std::string>{named});
  auto other = found.front()["owner"].text;
  std::erase_if(found, [&](const json::value& one) { return one["owner"].text != owner; });
  if (found.empty())
    return fail(errc::not_found, "This content belongs to " + other + ". Pass --owner " + other + " to select it.",
                name);
  return found;
}

/// Calls `change` for every content that the id or CID selects. An error does not stop the others.
int for_each_content(context& c, const std::string& id, const std::function<status(const json::value&)>& change) {
  const auto found = meant_contents(c, id);
  int worst = c.done(found);
  for (const auto& content : found.value_or({}))
    worst = std::max(worst, c.done(change(content)));
  return worst;
}

/// Sends the request unless this is a dry run, and reports it.
status remove_content_data(context& c, const json::value& content, const std::string& action,
                           const std::string& removed, std::vector<std::string> left) {
  if (!c.given().has("dry-run")) {
    WEIR_TRY(auto answer,
             c.node().send(action.empty() ? "DELETE" : "POST", "/contents/" + coded(content["id"].text) + action,
                           c.given().has("force") ? R"({"force":true})" : ""));
    if (c.json())
      c.object(answer);
  }
  for (const auto& id : content["pieces"].items)
    if (const auto piece = c.node().get("/pieces/" + coded(id.text));
        piece && (*piece)["local"].boolean() && (*piece)["contents"].u64() > 1U)
      left.push_back("its bytes in the shared piece " + id.text + ", until most of that piece is removed or offloaded");
  const auto pins = c.node().get("/pins" + query_text({{"cid", content["cid"].text}})).value_or({});
  for (const auto& pin : pins["items"].items)
    left.push_back(fill("a pin of {owner}, which keeps {bytes:size} on this node", pin));
  report_removal(c, content["cid"].text, removed + fill("'{name}' ({size:size})", content), left,
                 action.empty() ? content : json::value{});
  return {};
}

/// Reads the content again, because a listing lacks the old versions that go with it.
status remove_with_paths(context& c, const json::value& listed) {
  WEIR_TRY(const auto content, c.node().get("/contents/" + coded(listed["id"].text)));
  return remove_content_data(c, content, "", "", copies_left(content["deals"].items, content["vaultCopies"].items));
}

/// The lookup of names passes ID/PATH for a file whose content other paths have too. Those stay.
status remove_named(context& c, const json::value& content, const std::string& path) {
  for (const auto& at : content["paths"].items)
    if (at["path"].text == path)
      return to_status(forget_path(c, at["collection"].text, fill("{name}/{path}", at),
                                   json::object({{"path", path}, {"content", content["id"]}})));
  if (content["paths"].items.empty() || path.empty())
    return remove_with_paths(c, content);
  return fail(errc::not_found, "The content is not at this path. To remove it with all its paths, give only its id.",
              path);
}

int rm(context& c) {
  int worst = 0;
  for (const auto& argument : c.given().arguments) {
    const auto named = take_apart(argument);
    const auto remove = [&](const json::value& content) { return remove_named(c, content, named.path); };
    worst = std::max(worst, for_each_content(c, named.name, remove));
  }
  return worst;
}

} // namespace

result<json::value> forget_path(context& c, const std::string& collection, const std::string& label, json::value body) {
  const bool dry_run = c.given().has("dry-run");
  body.members.emplace_back("dryRun", json::scalar(dry_run));
  WEIR_TRY(auto removed, c.node().send("POST", "/collections/" + coded(collection) + "/forget", body.dump()));
  removed.members.emplace_back("dryRun", json::scalar(dry_run));
  c.print(removed, label + (dry_run ? "  would remove " : "  removed ")
                       + counted(removed["files"].u64().value_or(0), "file") + " and "
                       + counted(removed["oldVersions"].u64().value_or(0), "old version")
                       + fill(" ({size:size})", removed));
  if (!removed["otherPaths"].items.empty())
    c.note(fill("Left: the same bytes at {otherPaths:list}.", removed));
  return removed;
}

result<int> list_own_contents(context& c, bool standalone) {
  const auto& g = c.given();
  WEIR_TRY(auto ids, g.has("bucket") ? bucket_ids(c.node(), g.get("bucket")) : std::vector<std::string>{""});
  std::vector<list_source> sources;
  for (const auto& id : ids)
    sources.push_back({"/contents",
                       {{"state", g.get("state")},
                        {"bucket", id},
                        {"q", g.get("search")},
                        {"sort", g.get("sort")},
                        {"standalone", standalone || g.has("standalone") ? "1" : ""}}});
  WEIR_TRY(auto me, c.json() ? std::string{} : owner_of_caller(c.node()));
  auto name = [&](const json::value& item) {
    auto text = fill(item["owner"].text == me ? "{name}" : "{name} (of {owner})", item);
    for (const auto& at : item["paths"].items)
      if (g.has("search") && at["path"].text != item["name"].text
          && ascii_lower(at["path"].text).find(ascii_lower(g.get("search"))) != std::string::npos)
        return text.append(fill(" (at {name}/{path})", at));
    return text;
  };
  return list_all(c, sources,
                  {{"CID", "{cid}"},
                   {"STATE", state_text},
                   {"COPIES", std::bind_front(copies_text, has_only_vaults(c.node()))},
                   {"SIZE", "{size:size}"},
                   {"ADDED", "{created:minute}"},
                   {"NAME", name}},
                  [&g](const json::value& item) { return !g.has("owner") || item["owner"].text == g.get("owner"); });
}

result<int> show_content_status(context& c, const std::string& id) {
  auto found = contents_of(c.node(), id);
  if (!found)
    return show_pinned(c, id, found.error());
  for (const auto& content : *found) {
    if (!c.json()) {
      show_status(c, content);
      continue;
    }
    WEIR_TRY(auto object, status_object(c.node(), content));
    c.object(object);
  }
  return 0;
}

result<int> explain_content(context& c, const std::string& id) {
  auto found = contents_of(c.node(), id);
  if (!found)
    return show_pinned(c, id, found.error());
  for (const auto& content : *found) {
    WEIR_TRY(const auto e, c.node().get("/contents/" + coded(content["id"].text) + "/explain"));
    if (c.json()) {
      c.object(e);
      continue;
    }
    c.line(content["name"].text + " (" + content["cid"].text + ") is " + verdict_phrase(e, content));
    for (const auto& sentence : e["sentences"].items)
      c.line("  " + sentence.text);
    if (e["keptUntil"].u64().value_or(0) != 0)
      c.line(fill("  As of {asOf:minute}, providers keep it until {keptUntil:minute}.", e));
    for (const auto& r : e["rejections"].items)
      if (!is_told(e, r))
        c.line("  " + r["provider"].text + " was not chosen: " + r["reason"].text);
    show_deals(c, e);
    if (const auto& next = e["next"]; next.is_object())
      c.line("  Next: " + next["what"].text + (next["when"].text.empty() ? "" : " (" + next["when"].text + ")"));
  }
  return 0;
}

int offload_contents(context& c, const std::string& id) {
  return for_each_content(c, id, [&](const json::value& content) -> status {
    if (c.given().has("dry-run") && content["state"].text != "active")
      return fail(errc::precondition, "A content can be offloaded only when all its deals are active.",
                  copies_text(has_only_vaults(c.node()), content));
    const auto active =
        std::ranges::count(content["deals"].items, "active", [](const json::value& d) { return d["state"].text; });
    const auto left = active == 0 ? "the copies in vaults" : counted(active, "active deal");
    return remove_content_data(c, content, "/offload", "the local copy of ",
                               {left + "; a lost copy is still replaced"});
  });
}

int restore_contents(context& c, const std::string& id) {
  return for_each_content(c, id, [&](const json::value& content) -> status {
    WEIR_TRY(auto now, c.node().send("POST", "/contents/" + coded(content["id"].text) + "/restore"));
    c.print(now, content["cid"].text
                     + (now["local"].boolean() ? "  is stored locally" : "  is being retrieved from a provider"));
    return {};
  });
}

std::vector<command> content_commands() {
  return {
      {"rm CONTENT…",
       "Remove contents. Their deals run until they expire and are not renewed. Warm copies are removed. A file's path "
       "within its collection, without the collection's name, removes only that path.",
       "photos --dry-run",
       rm,
       {content_owner_option, dry_run_option}},
  };
}

} // namespace weir::cli
