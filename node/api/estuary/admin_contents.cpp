// /admin/cm: the contents of all users, offloading and garbage collection.
#include "actors/deals/deal_records.hpp"
#include "actors/ipfs/tables.hpp"
#include "actors/queue/offload_policy.hpp"
#include "node/api/estuary/objects.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::estuary {

namespace admin_content_api {

/// Visits up to `max_items` contents with their deals.
status each_with_deals(const records::reader& state, const std::function<void(const content_with_deals&)>& visit) {
  deal_lookup lookup{state};
  std::size_t count = 0;
  status outcome;
  WEIR_CHECK(state.each<content>([&](stored<content> c) {
    if (c.value.state == content_state::removed)
      return true;
    const auto joined = lookup.join(std::move(c.value));
    joined ? visit(*joined) : void(outcome = joined.error());
    return outcome && ++count < max_items;
  }));
  return outcome;
}

result<json::value> progress(const request&, const records::reader& state) {
  auto good = json::array(), in_progress = json::array(), none = json::array();
  std::uint64_t total = 0, pinning = 0;
  WEIR_CHECK(each_with_deals(state, [&](const content_with_deals& c) {
    ++total;
    auto& list = c.state == content_state::active ? good : c.deals.empty() ? none : in_progress;
    list.items.push_back(number("content", c.id.value));
  }));
  WEIR_CHECK(state.each<dag_fetch>([&](const auto& f) { pinning += f.value.is_finished() ? 0 : 1; }));
  return json::object({{"GoodContents", std::move(good)},
                       {"InProgress", std::move(in_progress)},
                       {"NoDeals", std::move(none)},
                       {"TotalTopLevel", total},
                       {"TotalPinning", pinning}});
}

result<json::value> deals_on_chain(const request&, const records::reader& state) {
  auto list = json::array();
  WEIR_CHECK(each_with_deals(state, [&](const content_with_deals& c) {
    for (const auto& d : c.deals)
      if (d.id.value != 0 && !has_failed(d))
        list.items.push_back(json::object(
            {{"Miner", filecoin::to_text(d.provider)}, {"Cid", link_json(c.cid)}, {"DealID", d.id.value}}));
  }));
  return list;
}

/// The members of this object are named by content ids, so the contents are numbered first.
status deal_stats(const request& r, const answer& done) {
  auto collect = [](const records::reader& state) -> result<json::value> {
    auto by_id = json::object();
    WEIR_CHECK(each_with_deals(state, [&](const content_with_deals& c) {
      token_amount total, confirmed;
      for (const auto& d : c.deals) {
        const auto cost = has_failed(d) ? token_amount{} : filecoin::client_funds(proposal_of(d));
        total = total + cost;
        confirmed = confirmed + (d.id.value != 0 ? cost : token_amount{});
      }
      const auto on_chain = std::ranges::count_if(c.deals, [](auto& d) { return d.id.value != 0 && !has_failed(d); });
      if (!c.deals.empty())
        by_id.members.emplace_back(c.id.value, json::object({{"numDeals", c.deals.size()},
                                                             {"numConfirmed", on_chain},
                                                             {"numFailed", std::ranges::count_if(c.deals, has_failed)},
                                                             {"totalSpending", total.decimal()},
                                                             {"confirmedSpending", confirmed.decimal()}}));
    }));
    return by_id;
  };
  auto rename = [r, done](const json::value& by_id) {
    std::vector<accounts::serial_number> contents;
    contents.reserve(by_id.members.size());
    for (const auto& member : by_id.members)
      contents.push_back({"content", member.first});
    return assign_numbers(r, std::move(contents), done.from<nothing>([r, by_id](nothing) -> result<json::value> {
      auto by_number = by_id;
      for (auto& member : by_number.members) {
        WEIR_TRY(const auto known, number_of(*r.newest(), "content", member.first));
        member.first = std::to_string(known);
      }
      return by_number;
    }));
  };
  return render(r, done.after<json::value>(rename), collect);
}

result<json::value> candidate_json(const records::reader& state, const content& c) {
  WEIR_TRY(const auto deals, deals_of(state, c));
  const auto good = std::ranges::count_if(deals, is_good, &deal::state);
  const auto active = std::ranges::count(deals, deal_state::active, &deal::state);
  auto item = content_json(c);
  set(item, "totalDeals", deals.size());
  set(item, "activeDeals", active);
  set(item, "inProgressDeals", good - active);
  return item;
}

result<json::value> candidates(const request& r, const records::reader& state) {
  WEIR_TRY(const auto found, queue::offload_candidates(state, {.any_state = r.flag("all")}, max_items));
  auto list = json::array();
  for (const auto& c : found) {
    WEIR_TRY(list.items.emplace_back(), candidate_json(state, c));
  }
  return list;
}

status offload(const request& r, const answer& done) {
  WEIR_TRY(const auto found, content_by_number(r, *r.newest(), r.capture("id")));
  return invoke(r, "contents.offload", json::object({{"id", found.id.value}}),
                done.with<json::value>(json::object({{"blocksRemoved", found.local ? found.blocks : 0}})));
}

struct offload_plan {
  std::vector<content> contents;
  std::size_t considered = 0, done = 0;
  std::string problem;
};

status offload_next(const request& r, const std::shared_ptr<offload_plan>& plan, const answer& done) {
  const bool execute = r.body["execute"].boolean();
  if (execute && plan->problem.empty() && plan->done < plan->contents.size()) {
    const answer next{[r, plan, done](const error* failure, const void*) {
      failure != nullptr ? void(plan->problem = failure->message) : void(++plan->done);
      (void)offload_next(r, plan, done); // it reports through `done` only
    }};
    return invoke(r, "contents.offload", json::object({{"id", plan->contents[plan->done].id.value}}), next);
  }
  plan->contents.resize(execute ? plan->done : plan->contents.size());
  auto freed = json::array();
  std::uint64_t size = 0, blocks = 0;
  for (const auto& c : plan->contents) {
    freed.items.push_back(content_json(c));
    size += c.dag_size;
    blocks += execute ? c.blocks : 0;
  }
  auto report = json::object({{"spaceRequest", r.body["spaceRequested"].u64().value_or(0)},
                              {"spaceFreed", size},
                              {"contentsFreed", std::move(freed)},
                              {"candidatesConsidered", plan->considered},
                              {"blocksRemoved", blocks},
                              {"dryRun", !execute}});
  if (!plan->problem.empty())
    set(report, "offloadError", plan->problem);
  done(report);
  return {};
}

status offload_until_free(const request& r, const answer& done) {
  auto choose = [r]() -> result<offload_plan> {
    const auto state = r.newest();
    queue::offload_policy policy;
    for (const auto& user : r.body["users"].items) {
      WEIR_TRY(auto name, id_of_number(*state, "user", user.string()));
      policy.owners.insert(owner_id{std::move(name)});
    }
    WEIR_TRY(auto found, queue::offload_candidates(*state, policy, max_items));
    offload_plan plan{{}, found.size(), 0, {}};
    std::uint64_t size = 0;
    for (auto& c : found)
      if (size < r.body["spaceRequested"].u64().value_or(0))
        size += plan.contents.emplace_back(std::move(c)).dag_size;
    return plan;
  };
  auto run = [r, done](const offload_plan& plan) {
    return offload_next(r, std::make_shared<offload_plan>(plan), done);
  };
  return r.in_background(done.after<offload_plan>(run), false, choose);
}

status refresh(const request& r, const answer& done) {
  WEIR_TRY(const auto found, content_by_number(r, *r.newest(), r.capture("id")));
  return invoke(r, "contents.restore", json::object({{"id", found.id.value}}), done, as_empty_object);
}

/// Walks the local copy, and adds the outcome to `report`.
status walk(const request& r, const content& c, const json::value& report, const answer& done) {
  const answer walked{[report, done](const error* failure, const void* value) {
    auto whole = report;
    set(whole, "traverseError", failure != nullptr ? failure->message : "");
    set(whole, "foundBlocks",
        failure != nullptr ? json::scalar(0) : (*static_cast<const json::value*>(value))["blocks"]);
    done(whole);
  }};
  return invoke(r, "files.count", json::object({{"id", c.id.value}, {"from", "local"}}), walked);
}

status health(const request& r, const answer& done) {
  const auto state = r.newest();
  WEIR_TRY(const auto found, content_by_number(r, *state, r.capture("id")));
  WEIR_TRY(const auto deals, deals_of(*state, found));
  auto list = json::array();
  for (const auto& d : deals)
    list.items.push_back(deal_json(d, found));
  return walk(r, found,
              json::object({{"user", found.owner.value},
                            {"content", content_json(found)},
                            {"deals", std::move(list)},
                            {"fixedAggregateSize", false}}),
              done);
}

status health_by_cid(const request& r, const answer& done) {
  WEIR_TRY(const auto root, cid::parse(r.capture("cid")));
  WEIR_TRY(const auto found, contents_with_cid(*r.newest(), root));
  if (found.empty())
    return no_such("content", {});
  auto list = json::array();
  std::ranges::transform(found, std::back_inserter(list.items), content_json);
  return walk(r, found.front(),
              json::object(
                  {{"contents", list}, {"cid", link_json(root)}, {"rootFetchErr", ""}, {"matchingRootContents", list}}),
              done);
}

status query_test(const request& r, const answer& done) {
  WEIR_TRY(const auto found, content_by_number(r, *r.newest(), r.capture("id")));
  return invoke(r, "files.count", json::object({{"id", found.id.value}, {"from", "provider"}}),
                done.with<json::value>(json::scalar("We did a thing"))); // Estuary's own words
}

} // namespace admin_content_api

routes admin_content_routes() {
  using namespace admin_content_api;
  return {
      {"GET /admin/dealstats", level::admin, deal_stats},
      {"GET /admin/cm/progress", level::admin, show<progress>},
      {"GET /admin/cm/all-deals", level::admin, show<deals_on_chain>},
      {"GET /admin/cm/offload/candidates", level::admin, show<candidates>},
      {"POST /admin/cm/offload/{id}", level::admin, offload},
      {"POST /admin/cm/offload/collect", level::admin, offload_until_free},
      {"GET /admin/cm/refresh/{id}", level::admin, refresh},
      {"POST /admin/cm/gc", level::admin,
       [](auto& r, auto& done) { return invoke(r, "store.gc", {}, done, as_no_body); }},
      {"GET /admin/cm/health/{id}", level::admin, health},
      {"GET /admin/cm/health-by-cid/{cid}", level::admin, health_by_cid},
      {"GET /admin/retrieval/querytest/{id}", level::admin, query_test},
      {"POST /admin/cm/break-aggregate/{id}", level::admin,
       [](auto&, auto&) { return not_implemented("No content is an aggregate, and Weir repacks pieces by itself."); }},
  };
}

} // namespace weir::api::estuary
