// Records of the deals and retrievals of an FFS instance, independent of jobs; and what it holds hot.
#include "node/api/endpoints.hpp"
#include "node/api/ffs_door.hpp"
#include "node/api/past_summaries.hpp"
#include "node/cli/times.hpp"
#include "node/cli/units.hpp"
#include "node/operations/ffs/retrieval_page.hpp"
#include "node/json/ffs.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api {

namespace {

/// What both kinds of records are filtered by: cid, state, since, ascending.
template <class Filter>
result<Filter> record_filter_of(const call& c) {
  Filter f;
  for (auto& text : c.x->request().params.all("cid")) {
    WEIR_TRY(auto id, cid::parse(text));
    f.cids.push_back(std::move(id));
  }
  WEIR_CHECK(f.only(c.param("state")));
  if (auto since = c.param("since"); !since.empty()) {
    WEIR_TRY(auto number, cli::parse_api_time(since, c.node->clock().value));
    f.since = unix_ms{number};
  }
  f.ascending = c.param("ascending") == "1" || !c.param("since").empty(); // also a feed from 0 on
  return f;
}

result<ffs::deal_filter> deal_filter_of(const call& c) {
  WEIR_TRY(auto f, record_filter_of<ffs::deal_filter>(c));
  for (auto& text : c.x->request().params.all("address")) {
    WEIR_TRY(auto addr, filecoin::parse_address(text));
    f.wallets.push_back(std::move(addr));
  }
  return f;
}

/// Of the instance in the path, or of all.
result<instance_id> wanted_instance(const call& c) {
  if (c.capture("instance").empty())
    return instance_id{};
  WEIR_TRY(auto of, instance_of(c));
  return of.id;
}

result<std::string> deal_records_text(const call& c) {
  WEIR_TRY(auto of, wanted_instance(c));
  WEIR_TRY(auto f, deal_filter_of(c));
  WEIR_TRY(auto p, page_of(c));
  f.page = {p.limit, p.after, {}};
  WEIR_TRY(auto found, c.node->desk->deals(*c.node->newest(), of, f));
  return page_text(found, [](json::writer& w, const ffs::deal_record& x) {
    w.begin_object();
    json::members(w, x.what);
    w.member("instance", x.instance.value).key("cid");
    json::write(w, x.cid);
    w.member("updated", x.updated.value).end_object();
  });
}

/// The first one who asks has all deals read.
void list_deal_records(call c) {
  c.node->past->list(c, deal_records_text);
}

result<std::string> retrievals_text(const call& c) {
  WEIR_TRY(auto of, wanted_instance(c));
  WEIR_TRY(auto f, record_filter_of<ffs::retrieval_filter>(c));
  WEIR_TRY(auto p, page_of(c));
  f.page = {p.limit, p.after, {}};
  WEIR_TRY(auto found, ffs::retrieval_page(*c.node->newest(), of, f));
  return page_text(found, [](json::writer& w, const ffs::retrieval& x) { json::write(w, x); });
}

/// Every record is looked at.
void list_retrievals(call c) {
  c.node->past->list(c, retrievals_text);
}

/// What instances hold: staged, or pinned hot by a config.
result<std::string> pinned_text(const call& c) {
  auto r = c.node->newest();
  WEIR_TRY(auto found, c.node->desk->pins(*r));
  json::writer w;
  begin_list(w);
  for (const auto& x : found) {
    w.begin_object().key("cid");
    json::write(w, x.cid);
    w.member("instance", x.instance.value).member("staged", x.staged);
    w.member("since", x.since.value).end_object();
  }
  end_list(w, {}, r->at());
  return w.take();
}

/// Every entry and every content is looked at.
void list_pinned(call c) {
  c.node->past->list(c, pinned_text);
}

void collect_staged(call c) {
  with_body(c, [](const call& ready, const json::value& body) {
    std::int64_t grace = 120; // an hour, in epochs
    if (body["olderThan"].string() == "0") {
      grace = 0;
    } else if (body.has("olderThan")) {
      auto wanted = cli::parse_duration(body["olderThan"].string());
      if (!good(ready, wanted))
        return;
      grace = *wanted;
    }
    auto before = unix_ms{ready.node->clock().value - grace * epoch_seconds * 1000 + (grace == 0 ? 1 : 0)};
    ready.node->desk->collect_staged(
        ready.node->self, before, answer<std::vector<cid>>(ready, [ready](std::vector<cid> gone) {
          answer_page(ready, ffs::page_of<cid>{std::move(gone), {}, ready.node->newest()->at()},
                      [](json::writer& w, const cid& id) { json::write(w, id); });
        }));
  });
}

} // namespace

endpoints ffs_record_endpoints() {
  return {
      {"GET", "/ffs/instances/{instance}/deals", access::user,
       "Deal records, the newest change first; state is all, pending, active or failed; with `since` (ms) the oldest "
       "change first.",
       "cid address state since ascending limit after", "", 200, "<DealRecord>", list_deal_records},
      {"GET", "/ffs/deals", access::admin, "The same of all instances: with `since` a feed of what changed.",
       "cid address state since ascending limit after", "", 200, "<DealRecord>", list_deal_records},
      {"GET", "/ffs/instances/{instance}/retrievals", access::user,
       "What was unfrozen, and how it went, the newest change first; state is all, pending, done or failed; with "
       "`since` (ms) the oldest change first.",
       "cid state since ascending limit after", "", 200, "<Retrieval>", list_retrievals},
      {"GET", "/ffs/retrievals", access::admin, "The same of all instances: with `since` a feed of what changed.",
       "cid state since ascending limit after", "", 200, "<Retrieval>", list_retrievals},
      {"GET", "/ffs/pinned", access::admin, "What instances hold: staged, or pinned hot.", "", "", 200,
       "{items:[{cid:text instance:text staged:bool since:int}] next:text? revision:int}", list_pinned},
      {"POST", "/ffs/gc", access::admin,
       "Removes what was staged and is older than a grace time (an hour), but not what a job needs.", "", "olderThan",
       200, "<text>", collect_staged},
  };
}

} // namespace weir::api
