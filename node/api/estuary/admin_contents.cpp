// /admin/cm: the contents of all users, offloading and garbage collection.
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/offload_policy.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/contents/files.hpp"
#include "node/operations/store/requests.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace admin_content_api {

/// Renders up to `max_items` contents of all users, with their deals.
template <result<json::value> (*Render)(const std::vector<content_with_deals>&, const records::reader&)>
task<json::value> show_contents(const request& r) {
  WEIR_AWAIT(auto all, list_items(r, content_list_request{}));
  WEIR_AWAIT_RESULT(auto document,
                    render(r, [all = std::move(all)](const records::reader& state) { return Render(all, state); }));
  co_return document;
}

result<json::value> progress(const std::vector<content_with_deals>& all, const records::reader& state) {
  auto good = json::array(), in_progress = json::array(), none = json::array();
  for (const auto& c : all) {
    auto& list = c.state == content_state::active ? good : c.deals.empty() ? none : in_progress;
    list.items.push_back(number("content", c.id.value));
  }
  std::uint64_t pinning = 0;
  WEIR_CHECK(state.each<dag_fetch>([&](const auto& f) { pinning += f.value.is_finished() ? 0 : 1; }));
  return json::object({{"GoodContents", std::move(good)},
                       {"InProgress", std::move(in_progress)},
                       {"NoDeals", std::move(none)},
                       {"TotalTopLevel", all.size()},
                       {"TotalPinning", pinning}});
}

result<json::value> deals_on_chain(const std::vector<content_with_deals>& all, const records::reader&) {
  auto list = json::array();
  for (const auto& c : all)
    for (const auto& d : c.deals)
      if (is_on_chain(d))
        list.items.push_back(json::object(
            {{"Miner", filecoin::to_text(d.provider)}, {"Cid", link_json(c.cid)}, {"DealID", chain_id_of(d)}}));
  return list;
}

/// Pairs of a content's number and its totals.
result<json::value> spending(const std::vector<content_with_deals>& all, const records::reader&) {
  auto pairs = json::array();
  for (const auto& c : all) {
    if (c.deals.empty())
      continue;
    token_amount total, confirmed, rent;
    for (const auto& d : c.deals) {
      const auto price = copy_description::of(d).price;
      const auto cost = has_failed(d) || d.is_warm() ? token_amount{} : price;
      total = total + cost;
      confirmed = confirmed + (d.id.value != 0 ? cost : token_amount{});
      rent = rent + (d.warm.rented ? price : token_amount{});
    }
    const auto totals = json::object({{"numDeals", c.deals.size()},
                                      {"numConfirmed", std::ranges::count_if(c.deals, is_on_chain)},
                                      {"numFailed", std::ranges::count_if(c.deals, has_failed)},
                                      {"totalSpending", total.decimal()},
                                      {"confirmedSpending", confirmed.decimal()},
                                      {"monthlyAttoUsdfc", rent.decimal()}});
    pairs.items.push_back(json::array({number("content", c.id.value), totals}));
  }
  return pairs;
}

/// The members of this object are named by content ids, so the contents are numbered first.
task<json::value> deal_stats(const request& r) {
  WEIR_AWAIT(auto pairs, show_contents<spending>(r));
  WEIR_AWAIT(pairs, with_numbers(r, std::move(pairs)));
  auto by_number = json::object();
  for (auto& pair : pairs.items)
    by_number.members.emplace_back(pair.items.at(0).text, std::move(pair.items.at(1)));
  co_return std::move(by_number);
}

result<json::value> candidates(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, queue::offload_candidates(state, {.any_state = r.flag("all")}, max_items));
  deal_lookup lookup{state};
  auto list = json::array();
  for (const auto& c : found) {
    WEIR_TRY(const auto deals, lookup.of_content(c.id));
    const auto active = std::ranges::count(deals, deal_state::active, &deal::state);
    auto& item = list.items.emplace_back(content_json(c));
    set(item, "totalDeals", deals.size());
    set(item, "activeDeals", active);
    set(item, "inProgressDeals", std::ranges::count_if(deals, is_good, &deal::state) - active);
  }
  return list;
}

task<json::value> offload(const request& r, const content_with_deals& c) {
  return call(r, content_ops::offload_request{{c.id.value}})
      .map(answer_with{json::object({{"blocksRemoved", c.local ? c.blocks : 0}})});
}

task<json::value> offload_until_free(const request& r) {
  content_ops::reclaim_request q{r.body["spaceRequested"].u64().value_or(0), {}, !r.body["execute"].boolean()};
  for (const auto& user : r.body["users"].items) {
    WEIR_TRY(q.owners.emplace_back().value, id_of_number(*r.newest(), "user", user.string()));
  }
  return call(r, q).map([q](const content_ops::reclaimed_space& outcome) {
    auto freed = json::array();
    std::uint64_t blocks = 0;
    for (const auto& c : outcome.contents) {
      freed.items.push_back(content_json(c));
      blocks += q.dry_run ? 0 : c.blocks;
    }
    auto report = json::object({{"spaceRequest", q.bytes},
                                {"spaceFreed", outcome.bytes},
                                {"contentsFreed", std::move(freed)},
                                {"candidatesConsidered", outcome.candidates},
                                {"blocksRemoved", blocks},
                                {"dryRun", q.dry_run}});
    if (outcome.problem)
      set(report, "offloadError", outcome.problem->message);
    return report;
  });
}

task<json::value> refresh(const request& r, const content_with_deals& c) {
  return call(r, content_ops::restore_request{{c.id.value}}).map(answer_with{json::object()});
}

task<json::value> collect_store(const request& r) {
  return call(r, collect_garbage_request{}).map(answer_with{});
}

/// Walks the local copy, and adds the outcome to `report`.
task<json::value> walk(const request& r, content_id id, json::value report) {
  WEIR_AWAIT_RESULT(const auto counted, call(r, file_ops::count_request{{id.value, {}, "local"}}));
  set(report, "traverseError", counted ? std::string{} : counted.error().message);
  set(report, "foundBlocks", counted ? counted->blocks : 0);
  co_return std::move(report);
}

task<json::value> health(const request& r, const content_with_deals& c) {
  auto list = json::array();
  for (const auto& d : c.deals)
    list.items.push_back(deal_json(d, c));
  return walk(r, c.id,
              json::object({{"user", c.owner.value},
                            {"content", content_json(c)},
                            {"deals", std::move(list)},
                            {"fixedAggregateSize", false}}));
}

task<json::value> health_by_cid(const request& r) {
  WEIR_CO_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_AWAIT(const auto found, contents_by_cid(r, r.capture("cid")));
  if (found.empty())
    co_return refuse_content(r, no_such("content", {}));
  auto list = json::array();
  std::ranges::transform(found, std::back_inserter(list.items), content_json);
  auto report = json::object(
      {{"contents", list}, {"cid", link_json(root)}, {"rootFetchErr", ""}, {"matchingRootContents", list}});
  WEIR_AWAIT_RESULT(auto walked, walk(r, found.front().id, std::move(report)));
  co_return walked;
}

task<json::value> query_test(const request& r, const content_with_deals& c) {
  return call(r, file_ops::count_request{{c.id.value, {}, "provider"}})
      .map(answer_with{json::scalar("We did a thing")}); // Estuary's own words
}

} // namespace admin_content_api

routes admin_content_routes() {
  using namespace admin_content_api;
  return {
      {"GET /admin/dealstats", level::admin, deal_stats},
      {"GET /admin/cm/progress", level::admin, show_contents<progress>},
      {"GET /admin/cm/all-deals", level::admin, show_contents<deals_on_chain>},
      {"GET /admin/cm/offload/candidates", level::admin, show<candidates>},
      {"POST /admin/cm/offload/{id}", level::admin, with_content<offload>},
      {"POST /admin/cm/offload/collect", level::admin, offload_until_free},
      {"GET /admin/cm/refresh/{id}", level::admin, with_content<refresh>},
      {"POST /admin/cm/gc", level::admin, collect_store},
      {"GET /admin/cm/health/{id}", level::admin, with_content<health>},
      {"GET /admin/cm/health-by-cid/{cid}", level::admin, health_by_cid},
      {"GET /admin/retrieval/querytest/{id}", level::admin, with_content<query_test>},
      {"POST /admin/cm/break-aggregate/{id}", level::admin,
       [](const request&) {
         return not_implemented("No content is an aggregate, and Weir repacks pieces by itself.");
       }},
  };
}

} // namespace weir::api::estuary
