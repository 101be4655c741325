// One deal with a named provider, and the tracking of any client address.
#include "actors/datasets/dataset_records.hpp"
#include "actors/support/schema/records.hpp"
#include "adapters/http/client.hpp"
#include "messages/actors/replication.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/singularity.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/replication/replications.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::api {

namespace single_deal_ops {

constexpr std::size_t max_tracked_clients = 100;

/// Fills in the CAR from the node's records, if the node has it for the caller.
result<bool> find_own_car(const context& c, datasets::stored_car& car) {
  const auto state = c.newest();
  WEIR_TRY(const auto known, datasets::piece_in_use(*state, car.piece));
  WEIR_TRY(const auto cars, datasets::cars_named(*state, car.piece));
  bool visible = false, hosted = false;
  for (const auto& found : cars) {
    WEIR_TRY(const auto holder, state->get<content>(found.place.content));
    const auto of = state->get<replication>(found.dataset);
    visible = visible || c.who.sees(holder.value.owner);
    hosted = hosted || (c.who.sees(holder.value.owner) && !(of && of->value.single_deal));
  }
  if (known && !visible && !c.who.admin)
    return fail(errc::forbidden, "This piece is not one of yours.", car.piece.text());
  if (known && hosted) {
    car.root = car.root.empty() ? known->root : car.root;
    car.piece_size = car.piece_size == 0 ? known->padded_size : car.piece_size;
    car.car_size = car.car_size == 0 ? known->payload_size : car.car_size;
  }
  if (known && !car.root.empty() && car.root != known->root)
    return fail(errc::invalid_argument, "The node knows this piece with another `dataCid`.", car.root.text(),
                known->root.text());
  return hosted;
}

result<deal> outcome_of(const records::reader& state, const std::string& id) {
  WEIR_TRY(const auto r, state.get<replication>(id));
  if (r.value.state == replication_state::failed)
    return fail(r.value.problem.code, r.value.problem.message);
  WEIR_TRY(const auto cars, datasets::replicas_of(state, r.value));
  WEIR_TRY(const auto deals, datasets::deals_of(state, cars.at(0)));
  return deals.empty() ? result<deal>{no_such("deal", id)} : deals[0];
}

status commit_and_wait(const context& c, const replication& wanted, const datasets::stored_car& car,
                       const reply<deal>& done) {
  if (car.car_size > unpadded_size_of(car.piece_size))
    return fail(errc::invalid_argument, "The CAR does not fit into `pieceSize`.", std::to_string(car.car_size),
                std::to_string(unpadded_size_of(car.piece_size)));
  const reply<nothing> settled{[c, id = wanted.id, done](const error* failure, const void*) {
    if (failure == nullptr)
      return done(outcome_of(*c.newest(), id));
    done(fail(errc::outcome_unknown, "The deal is still being made. Follow it with `weir rep status " + id + "`."));
  }};
  const auto wait = [c, id = wanted.id, settled](nothing) {
    return c.ask(settled, slow_ask_time, c.node->actors.replicator, reconcile_item{id});
  };
  return c.commit(
      done.after<nothing>(wait),
      [wanted, car, now = c.current_epoch()](const records::reader& newest, nothing&) -> result<transaction_builder> {
        transaction_builder t;
        WEIR_TRY(const auto committed, newest.find<replication>(wanted.id));
        if (committed)
          return t;
        WEIR_CHECK(datasets::create_replication(newest, wanted, t));
        WEIR_CHECK(datasets::add_replication_car(newest, wanted, 0, {}, car, now, t));
        return t;
      });
}

/// The proposal must state the size of the download. The node requests only an operator's URL to learn it.
status measure_and_commit(const context& c, const replication& wanted, datasets::stored_car car,
                          const reply<deal>& done) {
  if (car.car_size == 0 && wanted.offline)
    car.car_size = unpadded_size_of(car.piece_size);
  if (car.car_size != 0)
    return commit_and_wait(c, wanted, car, done);
  if (!c.who.admin || !c.on_http_thread())
    return fail(errc::invalid_argument, "`carSize`, the size of the file at `url`, is required.");
  const auto measured = [c, wanted, car, done](const result<http::client_response>& answer) mutable {
    if (answer && answer->status == 200)
      car.car_size = cli::parse_number(answer->fields.get("Content-Length").value_or("")).value_or(0);
    const auto started =
        car.car_size != 0
            ? commit_and_wait(c, wanted, car, done)
            : fail(errc::invalid_argument,
                   "A HEAD request for `url` did not return the CAR's size. Check the URL, or give `carSize`.");
    if (!started)
      done(started.error());
  };
  c.node->http_client->fetch(
      {.verb = "HEAD", .url = wanted.url, .max_body = UINT64_MAX, .timeout = std::chrono::seconds{30}}, measured);
  return {};
}

/// The key stays in the node's keystore, because the deal's status requests are signed too.
status import_key_file(const context& c, const std::string& path, const reply<wallet_address>& done) {
  if (std::error_code code; !path.starts_with('/') || !std::filesystem::is_regular_file(path, code))
    return fail(errc::invalid_argument, "`keyPath` must be the absolute path of a key file on the node's machine.");
  WEIR_TRY(const auto text, read_secret_file(path, "key file"));
  WEIR_TRY(const auto decoded, decode_text(text));
  return c.ask(done, ask_time, c.node->actors.wallet, import_key{"", std::string{trim_spaces(decoded)}});
}

struct client_view : tracked_client {
  void describe(schema::builder& f) {
    f.named("TrackedClient");
    f("client", client);
    f("lastHeight", last_height, "The market's events were read at least up to this epoch.");
    f("problem", problem);
  }
};

struct client_request {
  address client;

  void describe(schema::builder& f) {
    f("client", client, "A client address, which need not be the node's.").required();
  }
};

result<page<client_view>> list_clients(const context& c, const no_request&) {
  const auto state = c.newest();
  page<client_view> found{{}, {}, state->at()};
  WEIR_CHECK(
      state->each<tracked_client>([&found](const stored<tracked_client>& row) { found.items.push_back({row.value}); }));
  return found;
}

/// Answers after the first pass, whose error is the client's `problem`.
status track(const context& c, const client_request& q, const reply<client_view>& done) {
  WEIR_CHECK(require_service(c.node->options, "deal_tracking_service"));
  if (!c.node->actors.client_tracker)
    return fail(errc::no_network, "This node follows no chain. Start it with --chain or --devnet.");
  const reply<nothing> passed{[c, q, done](const error*, const void*) {
    const auto row = c.newest()->get<tracked_client>(q.client);
    row ? done(client_view{row->value}) : done(row.error());
  }};
  const auto wait = [c, q, passed](nothing) {
    return c.ask(passed, ask_time, c.node->actors.client_tracker, reconcile_item{filecoin::to_text(q.client)});
  };
  return c.commit(done.after<nothing>(wait),
                  [q](const records::reader& newest, nothing&) -> result<transaction_builder> {
                    transaction_builder t;
                    WEIR_TRY(const auto all, newest.list<tracked_client>());
                    if (std::ranges::any_of(all, [&q](const auto& row) { return row.value.client == q.client; }))
                      return t;
                    if (all.size() >= max_tracked_clients)
                      return fail(errc::too_large, "The node tracks at most 100 addresses. Remove one first.");
                    tracked_client made;
                    made.client = q.client;
                    t.create(made).say(event_kind::client_tracked, filecoin::to_text(q.client), {},
                                       {records::fact("tracked", true)});
                    return t;
                  });
}

status untrack(const context& c, const client_request& q, const reply<nothing>& done) {
  return c.commit(done, [q](const records::reader& newest, nothing&) -> result<transaction_builder> {
    WEIR_TRY(const auto row, newest.find<tracked_client>(q.client));
    if (!row)
      return no_such("tracked client", filecoin::to_text(q.client));
    transaction_builder t;
    t.remove(*row).say(event_kind::client_tracked, filecoin::to_text(q.client), {}, {records::fact("tracked", false)});
    WEIR_CHECK(newest.each<tracked_deal>([&t](const stored<tracked_deal>& d) { t.erase(d.value); },
                                         {records::encode_prefix(q.client), {}}));
    return t;
  });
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
  if (const auto last = cli::parse_number(q.page.after))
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
      define<propose_deal>("deals.propose", "POST /deals", allow::writer,
                           "Propose one deal to one provider, and follow it on chain.",
                           {.status = 201, .description = "The deal is neither repeated nor renewed."})
          .owned_by(placement_of::replicator),
      define<list_clients>("clients.list", "GET /tracked-clients", allow::admin,
                           "List the client addresses that are tracked."),
      define<track>("clients.track", "POST /tracked-clients", allow::admin, "Follow the deals of any client address.",
                    {.status = 201, .description = "Earlier deals are found only through a chain explorer."})
          .owned_by(placement_of::client_tracker),
      define<untrack>("clients.untrack", "DELETE /tracked-clients/{client}", allow::admin,
                      "Stop tracking an address, and forget its deals."),
      define<client_deals>("clients.deals", "GET /tracked-clients/{client}/deals", allow::admin,
                           "List the deals of a tracked address."),
  };
}

} // namespace single_deal_ops

void new_deal_request::describe(schema::builder& f) {
  f("provider", provider, "The provider's id, such as f01234.").required();
  f("pieceCid", wanted.piece_cid, "The piece.").required();
  f("pieceSize", wanted.piece_size, "Its padded size. Required unless it is a CAR of this node.")
      .in(schema::unit::bytes);
  f("dataCid", wanted.data_cid, "The CAR's root. Required unless it is a CAR of this node.");
  f("url", wanted.url, "Where the provider downloads the CAR. The default is this node, if it has the CAR.");
  f("carSize", car_size, "The size of the file at `url`. For the operator, the node asks that server.")
      .in(schema::unit::bytes);
  f("offline", wanted.offline, "The provider gets the CAR in another way.");
  f("wallet", wanted.client, "The address that pays. The default is the node's, or that of the FFS instance.");
  f("keyPath", key_path, "A file on the node's machine with the wallet's key, which is imported. Operator only.");
  f("verified", wanted.verified, "Make a verified deal with the wallet's DataCap.");
  f("duration", wanted.duration, "The default is 519d.").in(schema::unit::epochs);
  f("startDelay", wanted.start_delay, "The time for transfer and sealing. The default is 3d.").in(schema::unit::epochs);
}

status propose_deal(const context& c, const new_deal_request& q, const reply<deal>& done) {
  namespace ops = single_deal_ops;
  WEIR_CHECK(require_service(c.node->options, "deal_making_service"));
  if (!c.who.admin && !q.key_path.empty())
    return fail(errc::forbidden, "Only the operator may use `keyPath`.");
  if (q.provider.empty() || q.provider.kind() != address::protocol::id)
    return fail(errc::invalid_argument, "`provider` must be a provider id, such as f01234.");
  auto wanted = q.wanted;
  wanted.id = c.node->world.uuid();
  wanted.owner = c.who.owner;
  wanted.created = c.node->clock();
  wanted.single_deal = true;
  wanted.criteria = "provider == " + filecoin::to_text(q.provider);
  WEIR_CHECK(datasets::check_replication(wanted));
  WEIR_TRY(wanted.piece_cid, to_piece_cid_v1(wanted.piece_cid));
  datasets::stored_car car{wanted.data_cid, wanted.piece_cid, wanted.piece_size, q.car_size};
  WEIR_TRY(const bool hosted, ops::find_own_car(c, car));
  if (car.root.empty() || !valid_piece_size(car.piece_size))
    return fail(errc::invalid_argument,
                "`dataCid` is required, and `pieceSize` must be a power of two from 128 bytes to 64 GiB.");
  if (wanted.offline ? !wanted.url.empty() : wanted.url.empty() && !hosted)
    return fail(errc::invalid_argument, "Give either `url` or `offline`. Both can be left out for a CAR of this node.");
  if (!wanted.url.empty()) {
    WEIR_CHECK(into_http_url(wanted.url, q.wanted.url));
    car.car_size = q.car_size;
  }
  if (!c.node->actors.replicator)
    return fail(errc::no_network, "This node makes no deals. Start it with --chain or --devnet.");
  if (q.key_path.empty()) {
    WEIR_TRY(wanted.client, paying_address(c, wanted.owner, wanted.client));
    if (!c.who.admin && wanted.client.empty())
      return fail(errc::forbidden,
                  "A single deal is paid from the caller's own address, and you have none. Use a replication.");
    return ops::measure_and_commit(c, wanted, car, done);
  }
  return ops::import_key_file(c, q.key_path,
                              done.after<wallet_address>([c, wanted, car, done](const wallet_address& key) -> status {
                                if (!wanted.client.empty() && wanted.client != key.addr)
                                  return fail(errc::invalid_argument, "The key at `keyPath` is not that of `wallet`.",
                                              filecoin::to_text(key.addr));
                                auto paid = wanted;
                                paid.client = key.addr;
                                return ops::measure_and_commit(c, paid, car, done);
                              }));
}

} // namespace weir::api
