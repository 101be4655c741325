// One deal with a named provider, and the tracking of any client address.
#include "actors/datasets/first_of.hpp"
#include "actors/datasets/replication/client_tracker.hpp"
#include "actors/datasets/replication/plain_cars.hpp"
#include "actors/datasets/replication/replication_service.hpp"
#include "actors/datasets/replication/replicator.hpp"
#include "actors/model/wallet/requests.hpp"
#include "messages/types/text.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>
#include <filesystem>

namespace weir::datasets {

namespace single_deals {

constexpr std::size_t max_tracked_clients = 100;
constexpr std::chrono::minutes first_pass_timeout{1};

/// Fills in the CAR from the node's records, if the node has it for the caller.
result<bool> find_own_car(const request_context& c, stored_car& car) {
  const auto state = c.newest();
  WEIR_TRY(const auto known, piece_in_use(*state, car.piece));
  WEIR_TRY(const auto cars, cars_named(*state, car.piece));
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
  WEIR_TRY(const auto cars, replicas_of(state, r.value));
  WEIR_TRY(const auto deals, deals_of(state, cars.at(0)));
  return deals.empty() ? result<deal>{no_such("deal", id)} : deals[0];
}

/// Blocks.
result<std::string> read_key_file(const std::string& path) {
  if (std::error_code code; !path.starts_with('/') || !std::filesystem::is_regular_file(path, code))
    return fail(errc::invalid_argument, "`keyPath` must be the absolute path of a key file on the node's machine.");
  WEIR_TRY(const auto text, read_secret_file(path, "key file"));
  WEIR_TRY(const auto decoded, decode_text(text));
  return std::string{trim_spaces(decoded)};
}

/// Returns the CAR that the deal is for.
result<stored_car> car_of(const request_context& c, const new_deal_request& q, const replication& wanted) {
  stored_car car{wanted.data_cid, wanted.piece_cid, wanted.piece_size, q.car_size};
  WEIR_TRY(const bool hosted, find_own_car(c, car));
  if (car.root.empty() || !valid_piece_size(car.piece_size))
    return fail(errc::invalid_argument,
                "`dataCid` is required, and `pieceSize` must be a power of two from 128 bytes to 64 GiB.");
  if (wanted.offline ? !wanted.url.empty() : wanted.url.empty() && !hosted)
    return fail(errc::invalid_argument, "Give either `url` or `offline`. Both can be left out for a CAR of this node.");
  if (!wanted.url.empty())
    car.car_size = q.car_size;
  if (car.car_size == 0 && wanted.offline)
    car.car_size = unpadded_size_of(car.piece_size);
  return car;
}

result<transaction_builder> add_tracked_client(const records::reader& state, const address& client) {
  transaction_builder t;
  WEIR_TRY(const auto all, state.list<tracked_client>());
  if (std::ranges::any_of(all, [&client](const auto& row) { return row.value.client == client; }))
    return t;
  if (all.size() >= max_tracked_clients)
    return fail(errc::too_large, "The node tracks at most 100 addresses. Remove one first.");
  tracked_client made;
  made.client = client;
  t.create(made).say(event_kind::client_tracked, filecoin::to_text(client), {}, {records::fact("tracked", true)});
  return t;
}

} // namespace single_deals

task<deal> replication_service::propose(const request_context& c, const new_deal_request& q) {
  using namespace single_deals;
  WEIR_CO_CHECK(require_enabled(backends_->single_deals, "deal_making_service"));
  if (!c.who.admin && !q.key_path.empty())
    co_return fail(errc::forbidden, "Only the operator may use `keyPath`.");
  if (q.provider.empty() || q.provider.kind() != address::protocol::id)
    co_return fail(errc::invalid_argument, "`provider` must be a provider id, such as f01234.");
  auto wanted = q.wanted;
  wanted.id = env().world.uuid();
  wanted.owner = c.who.owner;
  wanted.created = now();
  wanted.single_deal = true;
  wanted.criteria = "provider == " + filecoin::to_text(q.provider);
  WEIR_CO_CHECK(check_replication(wanted));
  WEIR_CO_TRY(wanted.piece_cid, to_piece_cid_v1(wanted.piece_cid));
  WEIR_CO_TRY(auto car, car_of(c, q, wanted));
  WEIR_CO_CHECK(check_encryption_choice(*newest(), env().archive.get(), wanted, q.encryption));
  if (!wanted.url.empty())
    WEIR_CO_CHECK(backends_->check_url(wanted.url));
  WEIR_CO_CHECK(require_deals());

  if (q.key_path.empty()) {
    WEIR_CO_TRY(wanted.client, paying_address(c, wanted.owner, wanted.client));
    if (!c.who.admin && wanted.client.empty())
      co_return fail(errc::forbidden,
                     "A single deal is paid from the caller's own address, and you have none. Use a replication.");
  } else { // The key stays in the node's keystore, because the deal's status requests are signed too.
    WEIR_AWAIT(const auto secret, c.run_blocking(pool_lane::file, std::bind_front(read_key_file, q.key_path)));
    WEIR_AWAIT(const auto key, c.ask(import_key{"", secret}));
    crash_point("proposal.key_imported");
    if (!wanted.client.empty() && wanted.client != key.addr)
      co_return fail(errc::invalid_argument, "The key at `keyPath` is not that of `wallet`.",
                     filecoin::to_text(key.addr));
    wanted.client = key.addr;
  }

  // The proposal must state the size of the download. The node requests only an operator's URL to learn it.
  if (car.car_size == 0 && !c.who.admin)
    co_return fail(errc::invalid_argument, "`carSize`, the size of the file at `url`, is required.");
  if (car.car_size == 0) {
    WEIR_AWAIT(car.car_size,
               c.run_blocking(pool_lane::transfer, std::bind_front(backends_->download_size, wanted.url)));
  }
  if (car.car_size == 0)
    co_return fail(errc::invalid_argument,
                   "A HEAD request for `url` did not return the CAR's size. Check the URL, or give `carSize`.");
  if (car.car_size > unpadded_size_of(car.piece_size))
    co_return fail(errc::invalid_argument, "The CAR does not fit into `pieceSize`.", std::to_string(car.car_size),
                   std::to_string(unpadded_size_of(car.piece_size)));

  const auto build = [this, &wanted, &car](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto committed, state.find<replication>(wanted.id));
    if (committed)
      return t;
    WEIR_CHECK(create_replication(state, wanted, t));
    WEIR_CHECK(add_replication_car(state, wanted, 0, {}, car, current_epoch(), t));
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  crash_point("proposal.committed");
  WEIR_AWAIT_RESULT(const auto settled, await_pass_of(service_ids::replicator, wanted.id));
  if (!settled)
    co_return fail(errc::outcome_unknown,
                   "The deal is still being made. Follow it with `weir rep status " + wanted.id + "`.");
  co_return outcome_of(*newest(), wanted.id);
}

task<client_view> replication_service::track(const request_context& c, const track_client_request& q) {
  WEIR_CO_CHECK(require_enabled(backends_->tracking, "deal_tracking_service"));
  if (!makes_deals_)
    co_return fail(errc::no_network, "This node follows no chain. Start it with --chain or --devnet.");
  WEIR_AWAIT_CHECK(
      c.commit([&q](const records::reader& state) { return single_deals::add_tracked_client(state, q.client); }));
  crash_point("client.tracked");
  WEIR_AWAIT_RESULT(std::ignore, first_of(await_pass_of(service_ids::client_tracker, filecoin::to_text(q.client)),
                                          delay(single_deals::first_pass_timeout)));
  WEIR_CO_TRY(const auto row, newest()->get<tracked_client>(q.client));
  co_return client_view{row.value};
}

task<nothing> untrack_client(const request_context& c, const untrack_client_request& q) {
  const auto build = [&q](const records::reader& newest) -> result<transaction_builder> {
    WEIR_TRY(const auto row, newest.find<tracked_client>(q.client));
    if (!row)
      return no_such("tracked client", filecoin::to_text(q.client));
    transaction_builder t;
    t.remove(*row).say(event_kind::client_tracked, filecoin::to_text(q.client), {}, {records::fact("tracked", false)});
    WEIR_CHECK(newest.each<tracked_deal>([&t](const stored<tracked_deal>& d) { t.erase(d.value); },
                                         {records::encode_prefix(q.client), {}}));
    return t;
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  crash_point("client.untracked");
  co_return nothing{};
}

} // namespace weir::datasets
