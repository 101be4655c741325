// FFS instances, their quotas, and the schedulers that they can use.
#include "actors/model/ffs/instances.hpp"

#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/warm/costs.hpp"
#include "actors/store/holdings/quota.hpp"
#include "messages/types/text.hpp"
#include "node/config/schedulers.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/schema/json.hpp"

namespace weir::api::ffs_instance_ops {

using ffs::instance_view;

struct instance_with_jobs : instance_view {
  std::uint64_t open_jobs = 0;
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("InstanceWithJobs");
    f("openJobs", open_jobs);
  }
};

struct list_request : page_request {
  std::string search;
  void describe(schema::builder& f) {
    page_request::describe(f, false);
    f("q", search, "Only instances whose name contains this text or whose id starts with it.");
  }
};

template <class Item, class Take>
status scan_instances(const records::reader& r, const page_request& q, page<Item>& found, Take take) {
  return scan_page<ffs::instance>(r, range_after(q.after), q.limit, found, take, [](auto& i) { return i.id.value; });
}

result<page<instance_with_jobs>> list(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  std::map<instance_id, std::uint64_t> open;
  WEIR_TRY(const auto jobs,
           q.brief ? std::vector<records::ffs_open_jobs::key_type>{} : r->keys<records::ffs_open_jobs>());
  for (const auto& key : jobs)
    ++open[std::get<2>(key)];
  page<instance_with_jobs> found;
  WEIR_CHECK(scan_instances(*r, q, found, [&, search = ascii_lower(q.search)](const ffs::instance& i) {
    if (ascii_lower(i.name).find(search) != std::string::npos || i.id.value.starts_with(search))
      found.items.push_back({instance_view::of(i), open[i.id]});
    return status{};
  }));
  return found;
}

struct get_request {
  bool usage = false;
  void describe(schema::builder& f) { f("usage", usage, "Also count what the instance uses of its quota."); }
};

struct warm_spending {
  token_amount used;
  std::optional<token_amount> limit;

  void describe(schema::builder& f) {
    f.named("WarmSpending");
    f("used", used, "Its share of a month of rent, and of the fees of the last 30 days, in attoUSDFC.");
    f("limit", limit, "Its budget for those. Absent if it has none.").omit_empty();
  }
};

/// Reads every deal, so it blocks.
result<budgets::owner_amounts> warm_costs(const records::reader& state) {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (!account)
    return budgets::owner_amounts{};
  WEIR_TRY(auto usage, warm::read_budget_usage(state, warm::prices_of(account->value), account->value.read_at, true));
  return std::move(usage.used);
}

/// Nothing for an instance that has neither warm copies nor a budget for them.
result<std::optional<warm_spending>> warm_spending_of(const records::reader& state, const budgets::owner_amounts& costs,
                                                      const instance_id& id) {
  WEIR_TRY(const auto budget, state.find<warm::rent_budget>(ffs::owner_of(id)));
  const auto cost = costs.find(ffs::owner_of(id));
  if (!budget && cost == costs.end())
    return std::optional<warm_spending>{};
  return std::optional{warm_spending{cost == costs.end() ? token_amount{} : cost->second,
                                     budget ? std::optional{budget->value.limit} : std::nullopt}};
}

struct instance_with_usage : instance_view {
  std::optional<ffs::quota> usage;
  std::optional<warm_spending> in_warm_storage{};
  void describe(schema::builder& f) {
    instance_view::describe(f);
    f.named("InstanceWithUsage");
    f("usage", usage).omit_empty();
    f("warm", in_warm_storage, "With `usage`: what its warm copies cost.").omit_empty();
  }
};

ffs::quota quota_of(const quotas::use& used) {
  return {used.bytes, used.jobs, used.spend};
}

task<instance_with_usage> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto found, ffs::find(*c.newest(), c.instance));
  if (!q.usage)
    return instance_with_usage{instance_view::of(found)};
  return c.run_blocking(pool_lane::read, [c, found]() -> result<instance_with_usage> {
    WEIR_TRY(auto used, quotas::used(*c.newest(), *c.node->commits.records, {found.id}));
    WEIR_TRY(const auto costs, warm_costs(*c.newest()));
    WEIR_TRY(auto rented, warm_spending_of(*c.newest(), costs, found.id));
    return instance_with_usage{instance_view::of(found), quota_of(used[found.id]), std::move(rented)};
  });
}

struct usage_request : page_request {
  void describe(schema::builder& f) { page_request::describe(f, false); }
};

struct usage_view : ffs::instance {
  ffs::quota usage;
  std::optional<warm_spending> in_warm_storage{};
  void describe(schema::builder& f) {
    f.named("Usage");
    f("id", id);
    f("name", name);
    f("limits", limits);
    f("usage", usage);
    f("warm", in_warm_storage, "What its warm copies cost.").omit_empty();
  }
};

task<page<usage_view>> list_usage(const context& c, const usage_request& q) {
  return c.run_blocking(pool_lane::read, [c, q]() -> result<page<usage_view>> {
    const auto r = c.newest();
    page<usage_view> found;
    std::set<instance_id> limited;
    WEIR_TRY(const auto costs, warm_costs(*r));
    WEIR_CHECK(scan_instances(*r, q, found, [&](const ffs::instance& i) -> status {
      WEIR_TRY(auto rented, warm_spending_of(*r, costs, i.id));
      if (i.limits.bytes != 0 || i.limits.jobs != 0 || !i.limits.spend.zero() || rented) {
        found.items.push_back({i, {}, std::move(rented)});
        limited.insert(i.id);
      }
      return status{};
    }));
    WEIR_TRY(auto used, quotas::used(*r, *c.node->commits.records, limited));
    for (auto& item : found.items)
      item.usage = quota_of(used[item.id]);
    return found;
  });
}

result<page<ffs::scheduler_view>> list_schedulers(const context& c, const no_request&) {
  const auto r = c.newest();
  page<ffs::scheduler_view> found{{}, {}, r->at()};
  for (const auto& s : schedulers_of(c.node->options.schedulers, c.node->options.hot_layer)) {
    WEIR_TRY(const auto open, r->keys<records::ffs_open_jobs>(s.name));
    const char* selector = !s.miners.empty() ? "fixed" : s.by_reputation ? "reputation" : "cheapest";
    found.items.push_back(
        {s.name, s.hot, selector, s.miners, s.parallel, s.repair_every, s.max_price, s.least_size, open.size()});
  }
  return found;
}

struct change_request {
  instance_id id;
  std::optional<std::string> name, scheduler;
  schema::patch<ffs::quota> limits;
  void describe(schema::builder& f) {
    f("instance", id, "Instance id.");
    f("name", name, "The new name.");
    f("limits", limits, "Bytes kept, jobs waiting at a time, and attoFIL spent in all. 0 means no limit.");
    f("scheduler", scheduler, "Move the instance to this scheduler.");
  }
};

task<instance_view> change(const context& c, const change_request& q) {
  return c.ask(ffs::change_instance{
      q.id, q.name, q.scheduler, [patch = q.limits](const ffs::quota& base) { return schema::patched(base, patch); }});
}

operations table() {
  return {
      define<list>("ffs.instances.list", "GET /ffs/instances", allow::admin,
                   "List FFS instances with their number of unfinished jobs."),
      define<ffs::create_instance>(
          "ffs.instances.create", "POST /ffs/instances", allow::admin, "Create an FFS instance.",
          {.status = 201, .secret = true, .description = "Its first token is shown only once."})
          .owned_by(placement_of::ffs),
      define<get>("ffs.instances.get", "GET /ffs/instances/{instance}", allow::tenant_reader, "Show an instance.")
          .owned_by(placement_of::ffs),
      define<change>("ffs.instances.change", "PATCH /ffs/instances/{instance}", allow::admin,
                     "Change the name, quota or scheduler of an instance.",
                     {.description = "On a move, queued jobs and hot data go to the new scheduler. Running jobs finish "
                                     "on the old one."})
          .owned_by(placement_of::ffs),
      define<ffs::delete_instance>("ffs.instances.remove", "DELETE /ffs/instances/{instance}", allow::admin,
                                   "Delete an instance with its tokens and contents.")
          .owned_by(placement_of::ffs),
      define<list_usage>("ffs.usage", "GET /ffs/usage", allow::admin,
                         "List the usage of instances that have a quota, or costs or a budget in warm storage."),
      define<list_schedulers>("ffs.schedulers", "GET /ffs/schedulers", allow::admin,
                              "List the schedulers that instances can use."),
  };
}

} // namespace weir::api::ffs_instance_ops
