#include "node/cli/commands/shared.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/states.hpp"
#include "messages/types/token_amount.hpp"
#include "node/cli/table.hpp"
#include "node/cli/times.hpp"
#include "node/cli/units.hpp"

#include <algorithm>
#include <set>

namespace weir::cli {

namespace {

bool is_uuid(std::string_view text) {
  return text.size() == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-';
}

} // namespace

named_content take_apart(const std::string& text) {
  std::string_view rest = text;
  if (rest.starts_with("/ipfs/"))
    rest.remove_prefix(6);
  auto slash = std::min(rest.find('/'), rest.size());
  named_content out{std::string{rest.substr(0, slash)}, std::string{rest.substr(std::min(rest.size(), slash + 1))}};
  while (out.path.ends_with('/'))
    out.path.pop_back();
  return out;
}

result<std::vector<json::value>> contents_of(client& node, const std::string& name) {
  std::vector<json::value> found;
  if (is_uuid(name)) {
    WEIR_TRY(auto one, node.get("/contents/" + coded(name)));
    found.push_back(std::move(one));
    return found;
  }
  WEIR_CHECK(node.each("/contents", {{"cid", name}}, [&](const json::value& item) {
    found.push_back(item);
    return true;
  }));
  if (found.empty())
    return fail(errc::not_found, "You have no content with this CID.", name);
  return found;
}

result<std::string> owner_of_caller(client& node) {
  WEIR_TRY(auto answer, node.get("/node"));
  return answer["owner"].text;
}

result<std::vector<json::value>> buckets_called(client& node, const std::string& name) {
  std::vector<json::value> found;
  WEIR_CHECK(node.each("/buckets", {}, [&](const json::value& b) {
    const auto& own = b["name"].text;
    if (b["id"].text == name || (name == "global" ? own.empty() : own == name))
      found.push_back(b);
    return true;
  }));
  if (found.empty())
    return fail(errc::not_found, "You have no bucket with this name or id; `weir bucket ls` shows them.", name);
  return found;
}

/// A deal near its end and its successor are one copy.
std::size_t deals_at_least(const json::value& content, std::string_view state) {
  auto least = state_from_name<deal_state>(state).value_or(deal_state::active);
  const auto& deals = content["deals"].items;
  // A split content has its copies once for each piece: the worst piece counts.
  std::size_t worst = 0;
  bool first = true;
  for (const auto& piece : content["pieces"].items) {
    std::set<std::string_view> providers;
    for (const auto& d : deals)
      if (auto s = state_from_name<deal_state>(d["state"].string());
          d["piece"].text == piece.text && s && is_good(*s) && *s >= least && !d["writtenOff"].boolean())
        providers.insert(d["provider"].text);
    worst = first ? providers.size() : std::min(worst, providers.size());
    first = false;
  }
  return worst;
}

std::string copies_text(const json::value& content) {
  if (content["copies"].u64() == 0)
    return "none promised";
  return std::to_string(deals_at_least(content, "active")) + " of " + content["copies"].string() + " active";
}

result<std::string> status_object(client& node, const json::value& content) {
  json::writer w;
  w.begin_object();
  for (auto name :
       {"id", "cid", "name", "size", "state", "copies", "local", "bucket", "problem", "created", "lost", "atRisk"})
    w.key(name).raw(content[name].dump());
  const auto& pieces = content["pieces"].items;
  w.member("piece", pieces.empty() ? std::string{} : pieces[0].text);
  std::uint64_t size = 0;
  w.key("pieces").begin_array();
  for (const auto& piece : pieces) {
    WEIR_TRY(auto record, node.get("/pieces/" + coded(piece.text)));
    size = size == 0 ? record["paddedSize"].u64().value_or(0) : size;
    w.begin_object().member("cid", piece.text).key("size").raw(record["paddedSize"].dump()).end_object();
  }
  w.end_array().member("pieceSize", size).key("deals").begin_array();
  for (const auto& d : content["deals"].items) {
    w.begin_object();
    for (auto name : {"id", "uuid", "provider", "state", "piece", "check", "checkedAt", "checkProblem", "faultySince",
                      "sameOperatorAs", "writtenOff", "alert", "bytesServed", "fateUnknown"})
      w.key(name).raw(d[name].dump());
    w.key("startEpoch").raw(d["start"].dump()).key("endEpoch").raw(d["end"].dump()).end_object();
  }
  w.end_array().end_object();
  return w.take();
}

std::string fil_of(const json::value& atto) {
  if (atto.is_null())
    return "unknown";
  auto amount = token_amount::parse(atto.string());
  return amount ? amount->fil() : atto.string();
}

std::string datacap_of(const json::value& bytes) {
  auto left = parse_number(bytes.string());
  return left && *left != 0 ? size_text(*left) : std::string{};
}

std::string one_member(std::string_view name, const std::string& value) {
  json::writer w;
  w.begin_object().member(name, value).end_object();
  return w.take();
}

const option limit_option{"limit", "NUMBER", "no more than so many"};

int list_items(context& c, const std::string& path, const query& q, std::vector<std::string> heads,
               const std::function<std::vector<std::string>(const json::value&)>& row) {
  return list_all(c, {{path, q}}, std::move(heads), row);
}

int list_all(context& c, const std::vector<list_source>& sources, std::vector<std::string> heads,
             const std::function<std::vector<std::string>(const json::value&)>& row) {
  auto most = c.given().has("limit") ? parse_number(c.given().get("limit")) : result<std::uint64_t>{UINT64_MAX};
  if (!most || *most == 0)
    return c.fail(fail(errc::usage, "--limit is a number from 1.", c.given().get("limit")));
  table t{std::move(heads)};
  status read;
  std::uint64_t told = 0;
  for (auto s = sources.begin(); read && told < *most && s != sources.end(); ++s)
    read = c.node().each(s->path, s->what, [&](const json::value& item) {
      c.json() ? c.object(item) : t.row(row(item));
      return ++told < *most;
    });
  if (!c.json() && (read || !t.empty()))
    for (const auto& l : t.lines())
      c.line(l);
  return c.done(read);
}

std::int64_t chain_began(context& c) {
  auto node = c.node().get("/node");
  return node ? (*node)["genesisTime"].i64().value_or(0) : 0;
}

std::string day_text(const json::value& at, std::int64_t began) {
  auto number = at.i64();
  if (!number || began == 0)
    return at.string();
  return epoch_time_text(epoch{*number}, began).substr(0, std::string_view{"2026-11-21"}.size());
}

int show_item(context& c, const std::string& path) {
  auto item = c.node().get(path);
  if (!item)
    return c.fail(item.error());
  if (c.json()) {
    c.object(*item);
    return 0;
  }
  show_members(c, *item, chain_began(c));
  return 0;
}

int show_answer(context& c, const result<json::value>& answer, std::string_view member) {
  if (!answer)
    return c.fail(answer.error());
  c.json() ? c.object(*answer) : c.line((*answer)[member].text);
  return 0;
}

int show_secret(context& c, const result<json::value>& made, std::string_view member, const std::string& note) {
  if (!made)
    return c.fail(made.error());
  if (c.json()) {
    c.object(*made);
  } else {
    c.line((*made)["id"].text + "  " + (*made)[member].text);
    c.note(note);
  }
  return 0;
}

} // namespace weir::cli
