#include "node/operations/ipfs/pinning.hpp"

#include "actors/content/pins.hpp"
#include "actors/ipfs/fetches.hpp"
#include "node/config/listeners.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Names are checked when they are resolved, so this only reports early what is known already.
status check_origin(const context& c, const std::string& text) {
  WEIR_TRY(const auto origin, ipfs::origin::parse(text));
  const auto is_private = [](const libp2p::multiaddr& address) {
    return !libp2p::in_scope(address, libp2p::address_scope::public_only);
  };
  if (!c.who.admin && !c.node->options.private_origins
      && (origin.peer ? std::ranges::any_of(origin.peer->addresses, is_private) : is_local_url(origin.gateway)))
    return fail(errc::forbidden, "An origin must have a public address, unless the node runs with --private-origins.",
                text);
  return origin.peer ? c.node->ipfs->require_swarm() : status{};
}

} // namespace

result<dag_fetch> new_fetch(const context& c, const cid& root, const std::vector<std::string>& origins,
                            bool skip_unusable) {
  dag_fetch fetch;
  fetch.id = c.node->world.uuid();
  fetch.owner = c.who.owner;
  fetch.cid = root;
  fetch.by_operator = c.who.admin;
  fetch.created = c.node->clock();
  for (const auto& text : origins) {
    const auto usable = fetch.origins.size() < max_origins
                            ? check_origin(c, text)
                            : fail(errc::too_large, "A fetch has too many origins.", {}, std::to_string(max_origins));
    if (usable)
      fetch.origins.push_back(text);
    else if (!skip_unusable)
      return usable.error();
  }
  return fetch;
}

status queue_fetch(const context& c, const dag_fetch& fetch, const reply<dag_fetch>& done) {
  if (!c.node->actors.pin_queue)
    return not_in_this_role<keeper_actor>();
  return c.commit(done, [fetch](const records::reader& newest, dag_fetch& queued) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_CHECK(add_fetch(newest, queued = fetch, t));
    return t;
  });
}

status pin_local(const context& c, const cid& root, bool recursive, const std::string& name, const reply<pin>& done) {
  WEIR_CHECK(c.check_caller());
  const auto& keeper = c.node->actors.keeper;
  const add_pin request{pins_as(c.who.owner), root, recursive, name};
  if (c.who.admin || !keeper)
    return c.ask(done, slow_ask_time, keeper, request);
  c.self->request(caf::actor_cast<pin_adder_actor>(keeper), slow_ask_time, add_user_pin{c.who.owner, request})
      .then([done](const pin& made) { done(made); }, [done](const caf::error& e) { done(from_caf(e)); });
  return {};
}

status request_publication(const context& c, const publish_root& request, const reply<nothing>& done) {
  WEIR_CHECK(c.check_caller());
  c.self->request(c.node->actors.public_indexer, slow_ask_time, request)
      .then([done](nothing) { done(nothing{}); }, [done](const caf::error& e) { done(from_caf(e)); });
  return {};
}

status make_public(const context& c, const pin& target, const reply<nothing>& done) {
  return request_publication(c, {target.cid, target.owner, {}}, done);
}

status make_public(const context& c, const content& target, const reply<nothing>& done) {
  return request_publication(c, {target.cid, target.owner, target.id}, done);
}

status remove_pin_fetches(const context& c, const owner_id& owner, const cid& root, const reply<bool>& done) {
  return c.commit(done, [owner, root](const records::reader& newest, bool& any) -> result<transaction_builder> {
    transaction_builder t;
    auto visit = [&](const stored<dag_fetch>& f) {
      if (!f.value.as_content && f.value.state != fetch_state::done && as_version_1(f.value.cid) == as_version_1(root))
        remove_fetch(f, t);
    };
    WEIR_CHECK(newest.each<dag_fetch>(visit, {records::encode_prefix(owner), {}}));
    any = !t.empty();
    return t;
  });
}

} // namespace weir::api
