// The deals and retrievals of FFS instances, independent of jobs.
#include "actors/model/verdict/copy_description.hpp"
#include "node/operations/core/known_cid.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ffs/deal_feed.hpp"
#include "node/operations/ffs/retrieval_page.hpp"

namespace weir::schema {

void describe(builder& f, ffs::deal_record& r) {
  f.named("DealRecord");
  f.record(r.what);
  describe_copy_field(f, r.what);
  f("instance", r.instance);
  f("cid", r.cid);
  f("updated", r.updated, "When the record last changed.");
}

} // namespace weir::schema

namespace weir::api::ffs_record_ops {

struct record_request : page_request {
  std::vector<cid> cids;
  std::string state;
  std::optional<unix_ms> since;
  bool ascending = false;

  void describe(schema::builder& f, std::string_view states) {
    f("cid", cids, "Only records of these CIDs.").at_most(max_filter_values);
    f("state", state, "Only records in this state.").one_of(states);
    f("since", since, "Only records that changed at or after this time, oldest first.").in(schema::unit::time_ms);
    f("ascending", ascending, "List the oldest change first.");
    page_request::describe(f, false);
  }

  template <class Filter>
  result<Filter> filter() const {
    WEIR_CHECK(check_present());
    Filter made;
    WEIR_CHECK(made.only(state));
    made.cids = ffs::by_all_names(cids);
    made.since = since.value_or(unix_ms{});
    made.ascending = ascending || since;
    made.page = {limit, after, {}};
    return made;
  }
};

struct deals_request : record_request {
  std::vector<address> clients;
  void describe(schema::builder& f) {
    f("address", clients, "Only deals that these addresses pay for.").at_most(max_filter_values);
    record_request::describe(f, "all pending active failed");
  }
};

/// Without an instance in the context, these two list the records of all instances.
task<page<ffs::deal_record>> list_deals(const context& c, const deals_request& q) {
  WEIR_TRY(auto filter, q.filter<ffs::deal_filter>());
  filter.wallets = q.clients;
  return c.run_blocking(pool_lane::read,
                        [c, filter] { return c.node->deal_feed->page(*c.newest(), c.instance, filter); });
}

struct retrievals_request : record_request {
  bool unpaged = false; ///< all records of the instance, in the order of their jobs
  void describe(schema::builder& f) {
    record_request::describe(f, "all pending done failed");
    f("unpaged", unpaged).rpc_only();
  }
};

task<page<ffs::retrieval>> list_retrievals(const context& c, const retrievals_request& q) {
  WEIR_TRY(const auto filter, q.filter<ffs::retrieval_filter>());
  return c.run_blocking(pool_lane::read, [c, filter, unpaged = q.unpaged]() -> result<page<ffs::retrieval>> {
    const auto r = c.newest();
    if (!unpaged)
      return ffs::retrieval_page(*r, c.instance, filter);
    page<ffs::retrieval> all{{}, {}, r->at()};
    WEIR_CHECK(
        r->each<ffs::retrieval>([&](stored<ffs::retrieval> found) { all.items.push_back(std::move(found.value)); },
                                {records::encode_prefix(c.instance), {}}));
    return all;
  });
}

operations table() {
  return {
      define<list_deals>("ffs.deals.list", "GET /ffs/instances/{instance}/deals", allow::tenant_reader,
                         "List the deals of an instance, most recently changed first."),
      define<list_deals>("ffs.deals.all", "GET /ffs/deals", allow::admin, "List the deals of all instances."),
      define<list_retrievals>("ffs.retrievals.list", "GET /ffs/instances/{instance}/retrievals", allow::tenant_reader,
                              "List the retrievals of an instance, most recently changed first."),
      define<list_retrievals>("ffs.retrievals.all", "GET /ffs/retrievals", allow::admin,
                              "List the retrievals of all instances."),
  };
}

} // namespace weir::api::ffs_record_ops
