// The operations on single deals and tracked clients.
#include "actors/datasets/replication/client_tracker.hpp"
#include "actors/datasets/replication/replicator.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/operations/replication/replications.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::api::single_deal_ops {

using datasets::client_request;
using datasets::client_view;

result<page<client_view>> list_clients(const context& c, const no_request&) {
  const auto state = c.newest();
  page<client_view> found{{}, {}, state->at()};
  WEIR_CHECK(
      state->each<tracked_client>([&found](const stored<tracked_client>& row) { found.items.push_back({row.value}); }));
  return found;
}

struct tracked_view : tracked_deal {
  std::string dataset;

  void describe(schema::builder& f) {
    f.named("TrackedDeal");
    f("dealId", id);
    f("provider", provider);
    f("state", state, "Published, active, failed (never activated), slashed or expired.");
    f("sectorId", sector);
    f("activation", activation);
    f("expiration", expiration);
    f("client", client);
    f("pieceCid", piece);
    f("pieceSize", padded_size);
    f("label", label);
    f("verified", verified);
    f("datasetId", dataset, "The data set of this node that has the piece.").omit_empty();
  }
};

struct client_deals_request : client_request {
  page_request page;

  void describe(schema::builder& f) {
    client_request::describe(f);
    page.describe(f, false);
  }
};

result<page<tracked_view>> client_deals(const context& c, const client_deals_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto row, state->find<tracked_client>(q.client));
  if (!row)
    return no_such("tracked client", filecoin::to_text(q.client));
  records::scan_range range{records::encode_prefix(q.client), {}};
  if (const auto last = parse_number(q.page.after))
    range.after = records::encode_key(std::tuple{q.client, *last});
  else if (!q.page.after.empty())
    return invalid_cursor(q.page.after);
  page<tracked_view> found;
  const auto take = [&](const tracked_deal& d) -> status {
    auto& view = found.items.emplace_back(tracked_view{d, {}});
    WEIR_TRY(const auto cars, datasets::cars_named(*state, d.piece));
    for (const auto& car : cars)
      view.dataset = datasets::find_dataset(*state, car.dataset) ? car.dataset : view.dataset;
    return {};
  };
  WEIR_CHECK(scan_page<tracked_deal>(*state, range, q.page.limit, found, take,
                                     [](const tracked_deal& d) { return std::to_string(d.id.value); }));
  return found;
}

operations table() {
  return {
      define<datasets::new_deal_request>("deals.propose", "POST /deals", allow::writer,
                                         "Propose one deal to one provider, and follow it on chain.",
                                         {.status = 201, .description = "The deal is neither repeated nor renewed."})
          .owned_by(service_ids::replicator),
      define<list_clients>("clients.list", "GET /tracked-clients", allow::admin,
                           "List the client addresses that are tracked."),
      define<datasets::track_client_request>(
          "clients.track", "POST /tracked-clients", allow::admin, "Follow the deals of any client address.",
          {.status = 201, .description = "Earlier deals are found only through a chain explorer."})
          .owned_by(service_ids::client_tracker),
      define<datasets::untrack_client_request>("clients.untrack", "DELETE /tracked-clients/{client}", allow::admin,
                                               "Stop tracking an address, and forget its deals."),
      define<client_deals>("clients.deals", "GET /tracked-clients/{client}/deals", allow::admin,
                           "List the deals of a tracked address."),
  };
}

} // namespace weir::api::single_deal_ops
