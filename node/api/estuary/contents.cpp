// The reads under /content. A staging zone is a bucket.
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/api/estuary/removal.hpp"
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/downloads.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/deals/buckets.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace content_api {

task<json::value> stats(const request& r) {
  return render_each(r, list_items(r.as_user(), newest_contents(false), r.page), [](const content& c) {
    const auto whole = content_json(c);
    auto item = json::object({{"cid", link_json(c.cid)}, {"bwUsed", 0}, {"totalRequests", 0}, {"aggregatedFiles", 0}});
    for (const char* name : {"id", "name", "size", "createdAt", "offloaded", "pinningStatus"})
      set(item, name, whole[name]);
    return item;
  });
}

task<json::value> list(const request& r) {
  return render_each(r, list_items(r.as_user(), newest_contents(false), r.page), content_json);
}

task<json::value> with_deals(const request& r) {
  auto has_deals = [](const content_with_deals& c) { return !c.deals.empty(); };
  return render_each(r, list_items(r.as_user(), newest_contents(true), r.page, has_deals), [](const content& c) {
    auto item = content_json(c);
    set(item, "aggregatedFiles", 0);
    return item;
  });
}

/// Without `begin` and `duration` the window is the last day.
task<json::value> deals_in_window(const request& r) {
  const auto now = r.now().value;
  auto begin_text = r.query("begin");
  if (begin_text.size() == std::string_view{"2006-01-02T15:04"}.size())
    begin_text += ":00Z";
  WEIR_TRY(const auto seconds, parse_seconds(r.query("duration").empty() ? "24h" : r.query("duration")));
  const auto length = static_cast<std::int64_t>(std::min<std::uint64_t>(seconds, 1ULL << 40)) * 1000;
  WEIR_TRY(const auto begin, begin_text.empty() ? now - length : parse_api_time(begin_text, now));
  const bool of_all = !r.query("all").empty() && r.query("all") != "false";
  if (of_all && !r.who.admin)
    return fail(errc::forbidden, "Only an admin may pass `all`.");
  auto ids_in_window = [begin, length](const content_with_deals& c) {
    auto ids = json::array();
    for (const auto& d : c.deals)
      if (const auto at = reached_at(d, deal_state::published).value; at != 0 && at >= begin && at - begin <= length)
        ids.items.push_back(json::scalar(chain_id_of(d)));
    return ids;
  };
  auto q = newest_contents(true);
  q.removed = of_all;
  auto listed = list_items(of_all ? context{r} : r.as_user(), q, {},
                           [ids_in_window](const content_with_deals& c) { return !ids_in_window(c).items.empty(); });
  return render_each(r, std::move(listed), [ids_in_window](const content_with_deals& c) {
    return json::object({{"deals", ids_in_window(c)}, {"cids", json::array({link_json(c.cid)})}});
  });
}

task<json::value> get(const request&, const content_with_deals& c) {
  return content_json(c);
}

task<json::value> remove(const request& r) {
  return remove_by_number(r, r.capture("id")).map(answer_with{json::object()});
}

task<json::value> by_cid(const request& r) {
  return render_each(r, contents_by_cid(r, r.capture("cid")), content_and_deals_json);
}

/// Weir replaces missing copies without being asked, so this only checks that the caller has the content.
task<json::value> ensure_replication(const request& r) {
  WEIR_AWAIT(const auto found, contents_by_cid(r, r.capture("cid")));
  co_return found.empty() ? refuse_content(r, no_such("content", {})) : json::value{};
}

task<json::value> status_of_content(const request&, const content_with_deals& c) {
  auto list = json::array();
  for (const auto& d : c.deals)
    list.items.push_back(deal_status_json(d, c));
  return json::object({{"content", content_json(c)},
                       {"deals", std::move(list)},
                       {"failuresCount", std::ranges::count_if(c.deals, has_failed)}});
}

task<json::value> failures(const request& r, const content_with_deals& c) {
  return failures_json(r, deals_of({c}));
}

/// The bytes that providers have received. Other reads are not counted.
task<json::value> bandwidth(const request&, const content_with_deals& c) {
  std::uint64_t total = 0;
  for (const auto& d : c.deals)
    total += std::min(bytes_sent(d), c.dag_size);
  return json::object({{"totalOut", total}});
}

/// Small contents share a piece directly, so no content is an aggregate of others.
task<json::value> aggregated(const request&, const content_with_deals&) {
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

task<json::value> zones(const request& r) {
  auto newest_first = [page = r.page](std::vector<bucket> all) {
    std::ranges::sort(all, std::greater{}, &bucket::created);
    std::vector<bucket> found;
    auto wanted = page;
    for (auto& b : all)
      wanted.add(found, std::move(b));
    return found;
  };
  return render_each(r, list_items(r.as_user(), bucket_ops::list_request{}, {SIZE_MAX}).map(newest_first),
                     [r](const bucket& b) { return zone_json(r, b); });
}

result<bucket> zone_by_number(const request& r) {
  const auto state = r.newest();
  WEIR_TRY(const auto id, id_of_number(*state, "bucket", r.capture("id")));
  WEIR_CHECK(state->get<bucket>(bucket_id{id}));
  auto found = find_bucket(r.who, *state, id);
  return found ? found : of_another_user("staging zone");
}

task<json::value> zone(const request& r) {
  WEIR_TRY(const auto found, zone_by_number(r));
  return zone_json(r, found);
}

task<json::value> zone_contents(const request& r) {
  const auto found = zone_by_number(r);
  if (!found)
    return found.error().code == errc::not_found ? result<json::value>{json::array()} : found.error();
  content_list_request q;
  q.bucket = found->id.value;
  q.brief = true;
  return render_each(r, list_items(r.as_user(), q, r.page), content_json);
}

task<json::value> read(const request& r, const content_with_deals& c) {
  const open_read wanted{c.owner, c.id, {}, read_from::local_or_provider, {}};
  WEIR_AWAIT_CHECK(send_file_or_tar(r, wanted, c.name));
  co_return already_sent();
}

} // namespace content_api

routes content_routes() {
  using namespace content_api;
  return {
      route{"GET /content/stats", level::read, stats}.paged(),
      route{"GET /content/contents", level::read, list}.paged(),
      route{"GET /content/list", level::read, list}.paged(max_items),
      {"GET /content/{id}", level::read, with_content<content_api::get>},
      route{"DELETE /content/{id}", level::write, content_api::remove}.with_errors(
          {{errc::not_found, errors::content_not_found}}),
      {"GET /content/by-cid/{cid}", level::read, by_cid},
      {"GET /content/status/{id}", level::read, with_content<status_of_content>},
      route{"GET /content/deals", level::read, with_deals}.paged(20),
      {"GET /content/all-deals", level::read, deals_in_window},
      route{"GET /content/failures/{id}", level::read, with_content<failures>}.paged(),
      {"GET /content/bw-usage/{id}", level::read, with_content<bandwidth>},
      {"GET /content/aggregated/{id}", level::read, with_content<aggregated>},
      route{"GET /content/staging-zones", level::read, zones}.paged(),
      {"GET /content/staging-zones/{id}", level::read, zone},
      route{"GET /content/staging-zones/{id}/contents", level::read, zone_contents}.paged(),
      {"GET /content/ensure-replication/{cid}", level::read, ensure_replication},
      {"GET /content/read/{id}", level::read, with_content<content_api::read>},
      {"GET /admin/cm/read/{id}", level::admin, with_content<content_api::read>},
  };
}

} // namespace weir::api::estuary
