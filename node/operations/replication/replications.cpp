// The operations on replications.
#include "node/operations/replication/replications.hpp"

#include "actors/datasets/replication/replicator.hpp"
#include "messages/types/units.hpp"
#include "node/operations/core/evidence.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::api::replication_ops {

using datasets::replication_view;
using datasets::visible_replication;

result<page<replication_view>> read_all(const context& c, const list_replications_request& /* q */) {
  const auto state = c.newest();
  std::vector<replication> all;
  WEIR_CHECK(state->each<replication>([&](stored<replication> r) {
    if (c.who.sees(r.value.owner) && !r.value.single_deal && r.value.state != replication_state::removed)
      all.push_back(std::move(r.value));
  }));
  std::ranges::stable_sort(all, {}, &replication::created);
  page<replication_view> found{{}, {}, state->at()};
  for (const auto& r : all) {
    WEIR_TRY(found.items.emplace_back(), replication_view::of(*state, r, evidence_for(c)));
  }
  return found;
}

task<page<replication_view>> list(const context& c, const list_replications_request& q) {
  return c.run_blocking(pool_lane::read, [c, q] { return read_all(c, q); });
}

task<replication_view> get(const context& c, const get_replication_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto found, visible_replication(c.who, *state, q.id));
  return c.run_blocking(pool_lane::read, [state, found, q, chain = evidence_for(c)] {
    return replication_view::of(*state, found, chain, !q.brief);
  });
}

result<page<replicated_car_view>> read_cars(const context& c, const replicated_cars_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto r, visible_replication(c.who, *state, q.id));
  WEIR_TRY(const auto cars, datasets::replicas_of(*state, r));
  const auto skip = parse_number(q.page.after.empty() ? "0" : q.page.after);
  if (!skip)
    return invalid_cursor(q.page.after);
  page<replicated_car_view> found{{}, {}, state->at()};
  auto at = *skip;
  for (; at < cars.size() && found.items.size() < q.page.limit; ++at) {
    WEIR_TRY(auto deals, datasets::deals_of(*state, cars[at]));
    WEIR_TRY(const auto job, state->find<auction_job>({r.id, cars[at].place.piece}));
    WEIR_TRY(const auto row, state->find<replication_car>({r.id, cars[at].index}));
    found.items.push_back({cars[at], std::move(deals), job ? job->value.id : "",
                           row ? std::filesystem::path{row->value.path}.filename().string() : ""});
  }
  found.next = at < cars.size() ? std::to_string(at) : "";
  return found;
}

task<page<replicated_car_view>> cars(const context& c, const replicated_cars_request& q) {
  return c.run_blocking(pool_lane::read, [c, q] { return read_cars(c, q); });
}

operations table() {
  return {
      define<datasets::new_replication_request>("replications.create", "POST /replications", allow::writer,
                                                "Keep the CARs of a data set, or CAR files, with several providers.",
                                                {.status = 201})
          .owned_by(service_ids::replicator),
      define<list>("replications.list", "GET /replications", allow::reader,
                   "List your replications. The operator sees all."),
      define<get>("replications.get", "GET /replications/{id}", allow::reader, "Show a replication and its progress."),
      define<datasets::change_replication_request>("replications.change", "PATCH /replications/{id}", allow::writer,
                                                   "Change, pause or resume a replication.",
                                                   {.description = "Changes apply to new deals only."}),
      define<datasets::remove_replication_request>(
          "replications.remove", "DELETE /replications/{id}", allow::writer, "Remove a replication.",
          {.description = "Its deals run until they end and are not renewed."}),
      define<cars>("replications.cars", "GET /replications/{id}/cars", allow::reader,
                   "List the CARs of a replication with their deals."),
  };
}

} // namespace weir::api::replication_ops
