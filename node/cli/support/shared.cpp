#include "node/cli/support/shared.hpp"

#include "adapters/json/writer.hpp"
#include "messages/types/records.hpp"
#include "messages/types/states.hpp"
#include "messages/types/times.hpp"
#include "messages/types/token_amount.hpp"
#include "messages/types/units.hpp"
#include "node/cli/table.hpp"

#include <algorithm>
#include <ostream>
#include <set>

namespace weir::cli {

namespace {

table table_of(const std::vector<column>& columns) {
  std::vector<std::string> headings;
  std::ranges::transform(columns, std::back_inserter(headings), &column::heading);
  return table{std::move(headings)};
}

std::vector<std::string> cells_of(const std::vector<column>& columns, const json::value& item) {
  std::vector<std::string> cells;
  std::ranges::transform(columns, std::back_inserter(cells), [&](const column& c) { return c.cell(item); });
  return cells;
}

} // namespace

bool is_uuid(std::string_view text) {
  return text.size() == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-';
}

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

std::vector<std::string> places_in_collections(const json::value& content) {
  std::vector<std::string> places;
  for (const auto& at : content["paths"].items)
    places.push_back(fill("{name}/{path}", at));
  for (const auto& at : content["oldVersions"].items)
    places.push_back(fill("{name}/{path} (old version {version})", at));
  return places;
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
    return fail(errc::not_found, "You have no bucket with this name or id. See `weir bucket ls`.", name);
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

bool has_only_vaults(client& node) {
  return node.get("/node").value_or({})["needsVault"].boolean();
}

std::string copies_text(bool is_in_vaults, const json::value& content) {
  if (content["copies"].u64() == 0)
    return "none required";
  if (is_in_vaults)
    return content["verdict"].text == "safe" ? "safe in a vault" : "not safe in a vault";
  return std::to_string(deals_at_least(content, "active")) + " of " + content["copies"].string() + " active";
}

std::string verdict_text(const json::value& item) {
  const auto has = [&](const char* date) { return item[date].u64().value_or(0) != 0; };
  return item["verdict"].text + (has("asOf") ? fill(", as of {asOf:minute}", item) : "")
         + (has("keptUntil") ? fill(", kept until {keptUntil:minute}", item) : "");
}

result<std::string> status_object(client& node, const json::value& content) {
  json::writer w;
  w.begin_object();
  for (auto name : {"id", "cid", "name", "size", "state", "copies", "local", "bucket", "problem", "created", "lost",
                    "atRisk", "verdict", "asOf", "keptUntil"})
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
                      "sameOperatorAs", "writtenOff", "alert", "bytesServed", "fateUnknown", "kind", "warm", "copy"})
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

std::string one_member(std::string_view name, const std::string& value) {
  json::writer w;
  w.begin_object().member(name, value).end_object();
  return w.take();
}

std::string counted(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string instance_path(context& c) {
  return "/ffs/instances/" + coded(c.given().get("instance", "me"));
}

result<std::string> default_address(context& c, const std::string& wallets_path) {
  WEIR_TRY(auto all, c.node().get(wallets_path));
  const bool of_node = wallets_path == "/wallets";
  for (const auto& w : all["items"].items)
    if (w[of_node ? "isDefault" : "default"].boolean())
      return w["addr"].text;
  return fail(errc::not_found, of_node ? "The node has no address. Create one with `weir wallet new`."
                                       : "The instance has no address. Create one with `weir ffs wallet new NAME`.");
}

int report_removal(context& c, const std::string& id, const std::string& removed, const std::vector<std::string>& left,
                   const json::value& content) {
  const bool dry_run = c.given().has("dry-run");
  const auto text = id + (dry_run ? "  would remove " : "  removed ") + removed;
  c.json() ? c.note(text) : c.line(text);
  for (const auto& place : places_in_collections(content))
    dry_run && !c.json() ? c.line("  with " + place) : c.note("  with " + place);
  if (c.json() && dry_run) {
    json::writer report;
    report.begin_object().member("id", id).member("dryRun", true);
    for (const char* list : {"paths", "oldVersions"})
      if (content.has(list))
        report.key(list).raw(content[list].dump());
    c.object(report.end_object().take());
  }
  c.out() << std::flush;
  for (const auto& what : left)
    c.note("Left: " + what + ".");
  return 0;
}

void print_table(context& c, const std::vector<column>& columns, const std::vector<json::value>& items,
                 const std::string& indent) {
  auto rows = table_of(columns);
  for (const auto& item : items)
    rows.row(cells_of(columns, item));
  for (const auto& line : rows.empty() ? std::vector<std::string>{} : rows.lines())
    c.line(indent + line);
}

result<int> list_all(context& c, const std::vector<list_source>& sources, const std::vector<column>& columns,
                     const std::function<bool(const json::value&)>& keep) {
  WEIR_TRY(auto left,
           c.given().has("limit") ? parse_number(c.given().get("limit")) : result<std::uint64_t>{UINT64_MAX});
  if (left == 0)
    return fail(errc::usage, "--limit must be at least 1.", "0");
  auto rows = table_of(columns);
  status read;
  for (auto s = sources.begin(); read && left > 0 && s != sources.end(); ++s)
    read = c.node().each(s->path, s->what, [&](const json::value& item) {
      if (keep && !keep(item))
        return true;
      c.json() ? c.object(item) : rows.row(cells_of(columns, item));
      return --left > 0;
    });
  if (!c.json() && (read || !rows.empty()))
    for (const auto& line : rows.lines())
      c.line(line);
  WEIR_CHECK(read);
  return 0;
}

std::vector<column> wallet_columns(const char* is_default) {
  return {{"ADDRESS", "{addr}"},      {"NAME", "{name}"},         {"BALANCE", "{balance:fil}"},
          {"ESCROW", "{escrow:fil}"}, {"LOCKED", "{locked:fil}"}, {"DATACAP", "{datacap:datacap}"},
          {"DEFAULT", is_default}};
}

std::int64_t chain_began(context& c) {
  auto node = c.node().get("/node");
  return node ? (*node)["genesisTime"].i64().value_or(0) : 0;
}

column day_column(const char* heading, const char* member, std::int64_t began) {
  return {heading, [member, began](const json::value& item) -> std::string {
            const auto at = item[member].i64().value_or(-1);
            if (at == open_end.value)
              return "-";
            if (at < 0 || began == 0)
              return at < 0 ? "-" : std::to_string(at);
            return epoch_time_text(epoch{at}, began).substr(0, std::string_view{"2026-11-21"}.size());
          }};
}

} // namespace weir::cli
