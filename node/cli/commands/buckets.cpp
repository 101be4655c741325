// bucket create, close, ls, show.
#include "adapters/json/writer.hpp"
#include "node/cli/commands/placement.hpp"
#include "node/cli/commands/shared.hpp"
#include "node/cli/units.hpp"

namespace weir::cli {

namespace {

int answer_with_id(context& c, const result<json::value>& r, const std::string& said) {
  if (!r)
    return c.fail(r.error());
  c.json() ? c.object(*r) : c.line((*r)["id"].text + "  " + said);
  return 0;
}

result<std::string> bucket_wish(const context& c) {
  const auto& g = c.given();
  json::writer w;
  w.begin_object().member("name", c.argument(0));
  if (g.has("size")) {
    WEIR_TRY(auto size, parse_size(g.get("size")));
    w.member("threshold", size);
  }
  if (g.has("count")) {
    WEIR_TRY(auto count, parse_number(g.get("count")));
    w.member("maxCount", count);
  }
  if (g.has("every")) {
    WEIR_TRY(auto every, parse_duration(g.get("every")));
    w.member("every", every);
  }
  write_placement(w, g);
  w.end_object();
  return w.take();
}

int create(context& c) {
  auto body = bucket_wish(c);
  if (!body)
    return c.fail(body.error());
  return answer_with_id(c, c.node().send("POST", "/buckets", *body), "takes contents");
}

/// The one with this id, or the open one of this name: the caller's own, or that of `--owner`. An operator sees all,
/// and never means another's by the name alone.
result<std::string> find(context& c, const std::string& name) {
  WEIR_TRY(auto called, buckets_called(c.node(), name));
  const bool named = c.given().has("owner");
  WEIR_TRY(auto owner, named ? result<std::string>{c.given().get("owner")} : owner_of_caller(c.node()));
  std::string own, others;
  for (const auto& b : called) {
    const auto& id = b["id"].text;
    if (id == name)
      return id;
    if (b["ready"].text != "open")
      continue;
    if (b["owner"].text == owner || (b["name"].text.empty() && !named))
      own = id; // an owner has one open bucket of a name
    else
      others += (others.empty() ? "" : ", ") + id + " (of " + b["owner"].text + ")";
  }
  if (!own.empty())
    return own;
  if (others.empty())
    return fail(errc::not_found, "There is no open bucket of this name, and none with this id.", name);
  return fail(errc::usage,
              (named ? "This owner has" : "You have") + std::string{" no open bucket of this name; others have: "}
                  + others + ". Say which by its id or with --owner.",
              name);
}

/// As `find` knows it: the word alone is the node's own.
std::string shown_name(const json::value& b) {
  const auto& name = b["name"].text;
  return name.empty() ? "global" : name == "global" ? "global (of " + b["owner"].text + ")" : name;
}

int close(context& c) {
  auto id = find(c, c.argument(0));
  if (!id)
    return c.fail(id.error());
  json::writer body;
  write_placement(body.begin_object(), c.given());
  return answer_with_id(c, c.node().send("POST", "/buckets/" + coded(*id) + "/close", body.end_object().take()),
                        "is closed and will be packed");
}

int show_bucket(context& c) {
  auto id = find(c, c.argument(0));
  return id ? show_item(c, "/buckets/" + coded(*id)) : c.fail(id.error());
}

int ls_buckets(context& c) {
  return list_items(c, "/buckets", {{"state", c.given().get("state")}},
                    {"ID", "NAME", "STATE", "READY", "CONTENTS", "SIZE", "OF"}, [](const json::value& b) {
                      return std::vector<std::string>{b["id"].text,
                                                      shown_name(b),
                                                      b["state"].text,
                                                      b["ready"].text,
                                                      b["count"].string(),
                                                      size_text(b["size"].u64().value_or(0)),
                                                      size_text(b["threshold"].u64().value_or(0))};
                    });
}

} // namespace

result<std::string> find_open_bucket(context& c, const std::string& name) {
  return find(c, name);
}

std::vector<command> bucket_commands() {
  const option of_owner{"owner", "OWNER", "theirs of this name (operator); `weir bucket ls --json` says whose"};
  return {
      {"bucket create",
       "NAME",
       "Create a bucket of your own.",
       "weir bucket create photos --size 1GiB --every 1d",
       {{"size", "BYTES", "ready when its contents are over this"},
        {"count", "N", "ready when it has so many contents, at most 2048"},
        {"every", "DURATION", "ready each time this has passed on the chain's clock; after two days in any case"},
        providers_option,
        exclude_providers_option,
        allow_padding_option},
       1,
       1,
       create},
      {"bucket close",
       "NAME",
       "Make a bucket ready now ('global' is the global one).",
       "weir bucket close photos",
       {of_owner, allow_padding_option},
       1,
       1,
       close},
      {"bucket ls",
       "",
       "List buckets.",
       "weir bucket ls",
       {{"state", "STATE", "open, init or complete"}},
       0,
       0,
       ls_buckets},
      {"bucket show",
       "NAME",
       "Show a bucket by its name or id.",
       "weir bucket show photos",
       {of_owner},
       1,
       1,
       show_bucket},
      estimate_command(),
  };
}

} // namespace weir::cli
