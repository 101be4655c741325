// The reads under /content. A staging zone is a bucket.
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/downloads.hpp"
#include "node/operations/accounts/serial_numbers.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace content_api {

/// Lists what `item` makes of the caller's contents. Null leaves one out.
result<json::value> list_own(const request& r, const records::reader& state, std::size_t default_limit,
                             const std::function<result<json::value>(const content&)>& item) {
  WEIR_TRY(auto page, paging::of(r, default_limit));
  auto list = json::array();
  WEIR_CHECK(each_own_content(r, state, [&](const content& c) -> result<bool> {
    WEIR_TRY(auto made, item(c));
    return made.is_null() || page.add(list, std::move(made));
  }));
  return list;
}

result<json::value> stats(const request& r, const records::reader& state) {
  return list_own(r, state, 500, [](const content& c) {
    const auto whole = content_json(c);
    auto item = json::object({{"cid", link_json(c.cid)}, {"bwUsed", 0}, {"totalRequests", 0}, {"aggregatedFiles", 0}});
    for (const char* name : {"id", "name", "size", "createdAt", "offloaded", "pinningStatus"})
      set(item, name, whole[name]);
    return item;
  });
}

template <std::size_t DefaultLimit>
result<json::value> list(const request& r, const records::reader& state) {
  return list_own(r, state, DefaultLimit, content_json);
}

result<json::value> with_deals(const request& r, const records::reader& state) {
  deal_lookup lookup{state};
  return list_own(r, state, 20, [&](const content& c) -> result<json::value> {
    WEIR_TRY(const auto joined, lookup.join(c));
    auto item = content_json(c);
    set(item, "aggregatedFiles", 0);
    return joined.deals.empty() ? json::value{} : item;
  });
}

/// Without `begin` and `duration` the window is the last day.
result<json::value> deals_in_window(const request& r, const records::reader& state) {
  const auto now = r.node->clock().value;
  auto begin_text = r.query("begin");
  if (begin_text.size() == std::string_view{"2006-01-02T15:04"}.size())
    begin_text += ":00Z";
  WEIR_TRY(const auto seconds, cli::parse_seconds(r.query("duration").empty() ? "24h" : r.query("duration")));
  const auto length = static_cast<std::int64_t>(std::min<std::uint64_t>(seconds, 1ULL << 40)) * 1000;
  WEIR_TRY(const auto begin, begin_text.empty() ? now - length : cli::parse_api_time(begin_text, now));
  const bool of_all = !r.query("all").empty() && r.query("all") != "false";
  if (of_all && !r.who.admin)
    return fail(errc::forbidden, "Only an admin may pass `all`.");
  auto list = json::array();
  deal_lookup lookup{state};
  auto visit = [&](const content& c) -> result<bool> {
    WEIR_TRY(const auto joined, lookup.join(c));
    auto ids = json::array();
    for (const auto& d : joined.deals)
      if (const auto at = reached_at(d, deal_state::published).value; at != 0 && at >= begin && at - begin <= length)
        ids.items.push_back(json::scalar(d.id.value));
    if (!ids.items.empty())
      list.items.push_back(json::object({{"deals", std::move(ids)}, {"cids", json::array({link_json(c.cid)})}}));
    return list.items.size() < max_items;
  };
  WEIR_CHECK(of_all ? state.each<content>([&](const stored<content>& c) { return visit(c.value).value_or(false); })
                    : each_own_content(r, state, visit));
  return list;
}

result<json::value> get(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, content_by_number(r, state, r.capture("id")));
  return content_json(found);
}

result<std::vector<content>> own_with_cid(const request& r, const records::reader& state) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_TRY(auto found, contents_with_cid(state, root));
  std::erase_if(found, [&](const content& c) { return !r.who.sees(c.owner); });
  return found;
}

result<json::value> by_cid(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, own_with_cid(r, state));
  return contents_with_deals_json(state, found);
}

/// Weir replaces missing copies without being asked, so this only checks that the caller has the content.
result<json::value> ensure_replication(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, own_with_cid(r, state));
  return found.empty() ? no_such("content", {}) : result<json::value>{json::value{}};
}

result<json::value> status_of_content(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, content_by_number(r, state, r.capture("id")));
  WEIR_TRY(const auto deals, deals_of(state, found));
  auto list = json::array();
  for (const auto& d : deals)
    list.items.push_back(deal_status_json(d, found));
  return json::object({{"content", content_json(found)},
                       {"deals", std::move(list)},
                       {"failuresCount", std::ranges::count_if(deals, has_failed)}});
}

result<json::value> failures(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, content_by_number(r, state, r.capture("id")));
  WEIR_TRY(const auto deals, deals_of(state, std::vector{found}));
  return failures_json(r, deals);
}

/// The bytes that providers have downloaded. Other reads are not counted.
result<json::value> bandwidth(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, content_by_number(r, state, r.capture("id")));
  WEIR_TRY(const auto deals, deals_of(state, found));
  std::uint64_t total = 0;
  for (const auto& d : deals)
    total += std::min(d.bytes_served, found.dag_size);
  return json::object({{"totalOut", total}});
}

/// Small contents share a piece directly, so no content is an aggregate of others.
result<json::value> aggregated(const request& r, const records::reader& state) {
  WEIR_CHECK(content_by_number(r, state, r.capture("id")));
  return json::array();
}

json::value zone_json(const request& r, const bucket& b) {
  const char* status = b.state == bucket_state::complete ? "done"
                       : b.problem.any()                 ? "stuck"
                       : b.ready == bucket_ready::open   ? "open"
                                                         : "aggregating";
  return json::object({{"id", number("bucket", b.id.value)},
                       {"ID", number("bucket", b.id.value)},
                       {"createdAt", time_text(b.created)},
                       {"CreatedAt", time_text(b.created)},
                       {"UpdatedAt", time_text(b.created)},
                       {"DeletedAt", nullptr},
                       {"minSize", b.threshold},
                       {"maxSize", b.threshold},
                       {"curSize", b.size},
                       {"user", number("user", b.global() ? r.who.owner.value : b.owner.value)},
                       {"contentID", 0},
                       {"location", "local"},
                       {"status", status},
                       {"message", b.problem.message}});
}

result<json::value> zones(const request& r, const records::reader& state) {
  WEIR_TRY(auto page, paging::of(r));
  WEIR_TRY(auto buckets, state.list<bucket>());
  std::ranges::sort(buckets, std::greater{}, [](const stored<bucket>& b) { return b.value.created; });
  auto list = json::array();
  for (const auto& b : buckets)
    if ((b.value.global() || b.value.owner == r.who.owner) && !page.add(list, zone_json(r, b.value)))
      break;
  return list;
}

result<bucket> zone_by_number(const request& r, const records::reader& state) {
  WEIR_TRY(const auto id, id_of_number(state, "bucket", r.capture("id")));
  WEIR_TRY(auto found, state.get<bucket>(bucket_id{id}));
  if (!r.who.sees(found.value))
    return fail(errc::forbidden, "The staging zone belongs to another user.");
  return std::move(found.value);
}

result<json::value> zone(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, zone_by_number(r, state));
  return zone_json(r, found);
}

result<json::value> zone_contents(const request& r, const records::reader& state) {
  WEIR_TRY(auto page, paging::of(r));
  auto list = json::array();
  const auto found = zone_by_number(r, state);
  if (!found)
    return found.error().code == errc::not_found ? result<json::value>{list} : found.error();
  WEIR_TRY(const auto keys, state.keys<records::bucket_contents>(found->id));
  for (const auto& key : keys) {
    WEIR_TRY(const auto c, state.get<content>(std::get<1>(key)));
    if (c.value.owner == r.who.owner && c.value.state != content_state::removed
        && !page.add(list, content_json(c.value)))
      break;
  }
  return list;
}

status read(const request& r, const answer& done) {
  WEIR_TRY(const auto found, content_by_number(r, *r.newest(), r.capture("id")));
  const open_read wanted{found.owner, found.id, {}, read_from::local_or_provider, {}};
  auto send = [r, wanted, name = found.name](const read_ticket& ticket) {
    ticket.entry.type == directory_entry::kind::directory ? send_tar(r, wanted, ticket, name)
                                                          : send_bytes(r, wanted, ticket, name, true);
    return status{};
  };
  return r.ask(done.after<read_ticket>(send), slow_ask_time, r.node->actors.retriever, wanted);
}

} // namespace content_api

routes content_routes() {
  using namespace content_api;
  return {
      {"GET /content/stats", level::read, show<stats>},
      {"GET /content/contents", level::read, show<list<500>>},
      {"GET /content/list", level::read, show<list<max_items>>},
      {"GET /content/{id}", level::read, show<content_api::get>},
      {"DELETE /content/{id}", level::write, remove_content_route},
      {"GET /content/by-cid/{cid}", level::read, show<by_cid>},
      {"GET /content/status/{id}", level::read, show<status_of_content>},
      {"GET /content/deals", level::read, show<with_deals>},
      {"GET /content/all-deals", level::read, show<deals_in_window>},
      {"GET /content/failures/{id}", level::read, show<failures>},
      {"GET /content/bw-usage/{id}", level::read, show<bandwidth>},
      {"GET /content/aggregated/{id}", level::read, show<aggregated>},
      {"GET /content/staging-zones", level::read, show<zones>},
      {"GET /content/staging-zones/{id}", level::read, show<zone>},
      {"GET /content/staging-zones/{id}/contents", level::read, show<zone_contents>},
      {"GET /content/ensure-replication/{cid}", level::read, show<ensure_replication>},
      {"GET /content/read/{id}", level::read, content_api::read},
      {"GET /admin/cm/read/{id}", level::admin, content_api::read},
  };
}

} // namespace weir::api::estuary
