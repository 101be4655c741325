// ls, status, explain, offload, restore, rm.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/table.hpp"
#include "node/cli/times.hpp"
#include "node/cli/units.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

std::string size_of(const json::value& v) {
  return size_text(v.u64().value_or(0));
}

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
  const auto& state = content["state"].text;
  if (content["lost"].boolean() && !content["local"].boolean() && state != "removed")
    return state + " (lost)";
  return content["atRisk"].boolean() && state == "active" ? state + " (at risk)" : state;
}

int ls_contents(context& c) {
  const auto& g = c.given();
  auto ids = g.has("bucket") ? bucket_ids(c.node(), g.get("bucket")) : std::vector<std::string>{""};
  if (!ids)
    return c.fail(ids.error());
  std::vector<list_source> sources;
  for (const auto& id : *ids)
    sources.push_back(
        {"/contents", {{"state", g.get("state")}, {"bucket", id}, {"q", g.get("search")}, {"sort", g.get("sort")}}});
  auto me = c.json() ? std::string{} : owner_of_caller(c.node());
  if (!me)
    return c.fail(me.error());
  return list_all(c, sources, {"CID", "STATE", "COPIES", "SIZE", "NAME"}, [&](const json::value& item) {
    const auto& owner = item["owner"].text;
    return std::vector<std::string>{item["cid"].text, state_text(item), copies_text(item), size_of(item["size"]),
                                    item["name"].text + (owner == *me ? "" : " (of " + owner + ")")};
  });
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
  if (d["faultySince"].i64().value_or(-1) >= 0)
    text += ", faulty sector";
  if (!d["sameOperatorAs"].text.empty())
    text += ", same operator as " + d["sameOperatorAs"].text;
  return d["writtenOff"].boolean() ? text + ", not counted" : text;
}

void show_deals(context& c, const json::value& content) {
  table t{{"PROVIDER", "DEAL", "STATE", "START", "END", "CHECKED", "RETRIEVAL"}};
  const auto began = chain_began(c);
  for (const auto& d : content["deals"].items)
    t.row({d["provider"].text, d["id"].string(), d["state"].text, day_text(d["start"], began),
           day_text(d["end"], began), d["checkedAt"].i64().value_or(-1) < 0 ? "-" : day_text(d["checkedAt"], began),
           check_text(d)});
  if (!t.empty())
    for (const auto& l : t.lines())
      c.line("  " + l);
}

void show_status(context& c, const json::value& content) {
  c.line(content["cid"].text + "  " + content["name"].text);
  c.line("  state    " + state_text(content) + ", " + copies_text(content));
  c.line("  size     " + size_of(content["size"]) + (content["local"].boolean() ? ", held here" : ", not held here"));
  if (!content["bucket"].text.empty())
    c.line("  bucket   " + content["bucket"].text);
  for (const auto& piece : content["pieces"].items)
    c.line("  piece    " + piece.text);
  if (content["problem"]["code"].text != "none")
    c.line("  problem  " + content["problem"]["code"].text + ": " + content["problem"]["message"].text);
  show_deals(c, content);
}

std::string sentence_of_pin(const json::value& p) {
  return "Pinned by " + p["owner"].text + " since " + time_text(p["created"].i64().value_or(0) / 1000)
         + (p["mode"].text == "direct" ? ", without what is below it: " : ", with all below it: ")
         + p["blocks"].string() + " blocks, " + size_of(p["bytes"]) + ", in the store of this node.";
}

/// What is no content may be pinned, by everybody whom the caller may know of. `otherwise` is why it is none.
int show_pinned(context& c, const error& otherwise) {
  const auto name = take_apart(c.argument(0)).name;
  if (otherwise.code != errc::not_found)
    return c.fail(otherwise);
  auto pins = c.node().get("/pins" + query_text({{"cid", name}}));
  if (!pins || (*pins)["items"].items.empty())
    return c.fail(otherwise);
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
  c.line(name + " is no content, only pinned.");
  for (const auto& p : (*pins)["items"].items)
    c.line("  " + sentence_of_pin(p));
  c.line("  No provider has it by this. To have it placed, add it: weir get it, then weir add.");
  return 0;
}

int show_whole(context& c) {
  auto found = contents_of(c.node(), take_apart(c.argument(0)).name);
  if (!found)
    return show_pinned(c, found.error());
  for (const auto& content : *found) {
    if (!c.json()) {
      show_status(c, content);
      continue;
    }
    auto object = status_object(c.node(), content);
    if (!object)
      return c.fail(object.error());
    c.object(*object);
  }
  return 0;
}

/// What holds a piece up names the providers that refused it.
bool is_told(const json::value& explanation, const json::value& rejection) {
  auto told = rejection["provider"].text + ": " + rejection["reason"].text;
  auto& all = explanation["sentences"].items;
  return std::any_of(all.begin(), all.end(), [&](auto& x) { return x.text.find(told) != std::string::npos; });
}

int explain(context& c) {
  auto found = contents_of(c.node(), take_apart(c.argument(0)).name);
  if (!found)
    return show_pinned(c, found.error());
  for (const auto& content : *found) {
    auto e = c.node().get("/contents/" + coded(content["id"].text) + "/explain");
    if (!e)
      return c.fail(e.error());
    if (c.json()) {
      c.object(*e);
      continue;
    }
    bool safe = (*e)["safe"].boolean(), let_go = content["copies"].u64() == 0;
    c.line(content["name"].text + " (" + content["cid"].text + ") is "
           + (content["lost"].boolean() && !content["local"].boolean() && !let_go ? "lost."
              : safe && content["atRisk"].boolean()                               ? "at risk."
              : safe                                                              ? "safe."
              : let_go                                                            ? "no longer kept safe by deals."
                                                                                  : "not yet safe."));
    for (const auto& sentence : (*e)["sentences"].items)
      c.line("  " + sentence.text);
    for (const auto& r : (*e)["rejections"].items)
      if (!is_told(*e, r))
        c.line("  " + r["provider"].text + " was not chosen: " + r["reason"].text);
    show_deals(c, *e);
    if (const auto& next = (*e)["next"]; next.is_object())
      c.line("  Next: " + next["what"].text + (next["when"].text.empty() ? "" : " (" + next["when"].text + ")"));
  }
  return 0;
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
    return fail(errc::not_found, "This is a content of " + other + "; say --owner " + other + " to mean it.", name);
  return found;
}

/// Does the same to every content that is meant; tells each what `done` says of the answer.
int act(context& c, const std::string& verb, const std::string& word,
        const std::function<std::string(const json::value&)>& done, const std::string& body = {}) {
  int worst = 0;
  for (std::size_t i = 0; i < c.given().arguments.size(); ++i) {
    auto found = meant_contents(c, take_apart(c.argument(i)).name);
    if (!found) {
      worst = c.fail(found.error());
      continue;
    }
    for (const auto& content : *found) {
      auto answer = c.node().send(verb, "/contents/" + coded(content["id"].text) + word, body);
      if (!answer)
        worst = c.fail(answer.error());
      else if (c.json())
        c.object(*answer);
      else
        c.line(content["cid"].text + "  " + done(*answer));
    }
  }
  return worst;
}

int offload(context& c) {
  return act(
      c, "POST", "/offload", [](const auto&) { return "is no longer held here; its deals stay"; },
      c.given().has("force") ? R"({"force":true})" : "");
}
int restore_contents(context& c) {
  return act(c, "POST", "/restore", [](const json::value& now) {
    return now["local"].boolean() ? "is held here" : "is being brought back from a provider";
  });
}
int rm(context& c) {
  return act(c, "DELETE", "", [](const auto&) { return "is removed; its deals run out and are not renewed"; });
}

} // namespace

std::vector<command> content_commands() {
  const option owner{"owner", "OWNER", "somebody else's (operator); `weir ls` says whose"};
  return {
      {"ls",
       "",
       "List your contents.",
       "weir ls --state active",
       {{"state", "STATE", "only those in this state"},
        {"bucket", "NAME", "only those in the buckets of this name, or in the one with this id"},
        {"search", "TEXT", "only those whose name has this text"},
        {"sort", "ORDER", "the newest, the largest or the first name first", false, {"created", "size", "name"}}},
       0,
       0,
       ls_contents},
      {"status",
       "CID|ID",
       "Show how a content stands: state, bucket, piece, deals.",
       "weir status bafy… --json",
       {},
       1,
       1,
       show_whole},
      {"explain",
       "CID|ID",
       "Say why a content is not yet safe, what happens next and when.",
       "weir explain bafy…",
       {},
       1,
       1,
       explain},
      {"offload",
       "CID|ID…",
       "Drop the local copy of what has all its promised deals active and passes a retrieval check.",
       "weir offload bafy…",
       {owner, {"force", "", "skip the retrieval check, at the risk of losing the data"}},
       1,
       1000,
       offload},
      {"restore",
       "CID|ID…",
       "Bring the local copy back from a provider.",
       "weir restore bafy…",
       {owner},
       1,
       1000,
       restore_contents},
      {"rm",
       "CID|ID…",
       "Remove contents, each by its CID or, where several have that, by its id; their deals are not renewed.",
       "weir rm bafy…",
       {owner},
       1,
       1000,
       rm},
  };
}

} // namespace weir::cli
