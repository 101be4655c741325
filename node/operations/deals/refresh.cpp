#include "node/operations/deals/refresh.hpp"

#include "actors/filecoin/warm/warm_services.hpp"
#include "actors/model/transfers/requests.hpp"

#include <set>

namespace weir::api::deal_refresh_ops {

constexpr std::size_t passes_at_once = 32;

/// The items of the services that follow the deals.
struct due_work {
  std::set<std::string> market_deals, sets, uploading_sets;
  std::vector<deal_uuid> proposals;

  void add(const deal& d) {
    if (!is_good(d.state))
      return;
    d.is_warm() ? sets.insert(d.warm.set) : market_deals.insert(d.uuid.value);
    if (d.is_warm() && d.state <= deal_state::proposed)
      uploading_sets.insert(d.warm.set);
    else if (d.state == deal_state::intended)
      proposals.push_back(d.uuid);
  }
};

result<due_work> find_work(const records::reader& state, const deal_uuid& only) {
  due_work work;
  if (only.value.empty()) {
    WEIR_CHECK(state.each<deal>([&work](const stored<deal>& row) { work.add(row.value); }));
    return work;
  }
  WEIR_TRY(const auto found, state.find<deal>(only));
  if (!found)
    return no_such("deal", only.value);
  if (!is_good(found->value.state))
    return fail(errc::precondition, "The deal has ended. If its copy is still needed, the node makes another.",
                only.value);
  work.add(found->value);
  return work;
}

task<nothing> run_passes(const context& c, service_id service, std::set<std::string> keys) {
  for (auto key = keys.begin(); key != keys.end();) {
    if (c.is_cancelled())
      co_return fail(errc::cancelled);
    std::vector<task<nothing>> passes;
    for (; key != keys.end() && passes.size() < passes_at_once; ++key)
      passes.push_back(c.node->actors.directory->ask(c.self, service, {c.who}, reconcile_key{*key}));
    for (auto& pass : passes)
      WEIR_AWAIT_CHECK(std::move(pass));
  }
  co_return nothing{};
}

task<nothing> refresh(const context& c, const refresh_request& q) {
  const auto find = [state = c.newest(), only = q.uuid] { return find_work(*state, only); };
  WEIR_AWAIT(const auto work, c.run_blocking(pool_lane::read, find));
  for (const auto& id : work.proposals)
    WEIR_AWAIT_CHECK(c.ask(deliver_deal{id}));
  WEIR_AWAIT_CHECK(run_passes(c, service_ids::warm_uploads, work.uploading_sets));
  WEIR_AWAIT_CHECK(run_passes(c, service_ids::warm_sets, work.sets));
  WEIR_AWAIT_CHECK(run_passes(c, service_ids::deal_tracker, work.market_deals));
  co_return nothing{};
}

operations table() {
  return {define<refresh>("deals.refresh", "POST /deals/refresh", allow::admin,
                          "Read the deals on chain, and advance their transfers now.",
                          {.description = "The node also does that by itself. A transfer keeps its place in the queue, "
                                          "and its wait after a failure."})
              .owned_by(service_ids::deal_tracker)};
}

} // namespace weir::api::deal_refresh_ops
