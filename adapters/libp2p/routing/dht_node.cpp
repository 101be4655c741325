// The upkeep of the routing table.
#include "adapters/libp2p/routing/dht_node.hpp"

#include "adapters/libp2p/routing/dht_addresses.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Finding a key for bucket n takes about 2^n hashes. The lookup of the host's own id covers the later buckets.
constexpr std::size_t max_refreshed_buckets = 12;
constexpr std::size_t max_parallel_peer_checks = 16, max_unreachable_peers = 4096;

std::vector<multiaddr> without_loopback(std::vector<multiaddr> addresses) {
  std::erase_if(addresses, [](const multiaddr& address) {
    const auto& first = address.parts().front();
    return (first.code == address_code::ip4 && first.value.starts_with("127.")) || first.value == "::1";
  });
  return addresses;
}

} // namespace

dht_node::dht_node(host& on, kademlia_options chosen)
    : owner{on}, options{std::move(chosen)}, table{on.info().id, options.bucket_size}, records{on.event_loop(),
                                                                                               options},
      protocol_{options.network == dht_network::lan ? "/ipfs/lan/kad/1.0.0" : "/ipfs/kad/1.0.0"},
      scope_{options.network == dht_network::lan ? address_scope::private_only : options.wan_scope},
      dial_back_{on, scope_, options.request_timeout}, refresh_timer_{on.event_loop()} {}

status dht_node::start() {
  known_addresses_ = without_loopback(own_info().addresses);
  WEIR_CHECK(on_own_state());
  own_subscription_ = owner.watch_own_state([this] { std::ignore = on_own_state(); });
  subscription_ = owner.subscribe([this](peer_event event, const peer_id& peer) {
    if (event != peer_event::identified)
      return;
    consider(peer);
    if (is_isolated_ && table.contains(peer))
      end_isolation();
  });
  for (const auto& peer : owner.peers())
    consider(peer.info.id);
  refresh_timer_.start(
      options.refresh_interval, [this] { refresh(); }, options.refresh_interval);
  return {};
}

void dht_node::close() {
  closed_ = true;
  refresh_timer_.stop();
  owner.unsubscribe(subscription_);
  owner.unsubscribe(own_subscription_);
  std::ignore = set_serving(false);
  records.close();
  while (!lookups_.empty())
    end_lookup(std::shared_ptr{lookups_.back()});
}

status dht_node::on_own_state() {
  auto addresses = without_loopback(own_info().addresses);
  if (!addresses.empty() && std::ranges::find_first_of(addresses, known_addresses_) == addresses.end()) {
    known_addresses_ = std::move(addresses);
    if (options.on_moved)
      options.on_moved();
  }
  return set_serving(options.server
                     && (!options.needs_reachability || owner.own_state().reachability == reachability::reachable));
}

peer_info dht_node::filtered(const peer_info& peer) const {
  return with_addresses_in(peer, scope_);
}

peer_info dht_node::candidates_of(const peer_info& peer) const {
  return with_candidates_in(peer, scope_);
}

peer_info dht_node::own_info() const {
  return filtered({owner.info().id, owner.own_state().announced});
}

void dht_node::consider(const peer_id& peer) {
  const auto connected = owner.status_of(peer);
  if (!connected || !in_scope(connected->remote, scope_))
    return;
  if (std::ranges::count(connected->protocols, protocol_) == 0)
    return table.remove(peer);
  const auto reported = filtered(connected->info);
  const bool is_direct = !has_relay_part(connected->remote);
  if (connected->outbound && is_direct)
    return add_to_table(reported, connected->remote);
  if (std::ranges::all_of(reported.addresses, has_relay_part))
    return table.remove(peer);
  if (options.network == dht_network::lan || table.contains(peer))
    add_to_table(reported, {});
  else if (is_direct && table.has_room_for(peer, network_of(connected->remote)))
    verify(reported);
}

/// A peer that has dialed this host may be behind a firewall, or may have reported addresses that are not its own.
void dht_node::verify(const peer_info& peer) {
  if (unreachable_peers_.contains(peer.id) || unreachable_peers_.size() >= max_unreachable_peers)
    return;
  dial_back_.test(peer, std::nullopt, [this, id = peer.id](const result<dial_back::outcome>& dialed) {
    if (!dialed && dialed.error().code != errc::overloaded)
      unreachable_peers_.insert(id);
    const auto connected = owner.status_of(id);
    if (dialed && !closed_ && connected && std::ranges::count(connected->protocols, protocol_) > 0)
      add_to_table(filtered(connected->info), dialed->address);
  });
}

void dht_node::add_to_table(peer_info peer, const multiaddr& address) {
  if (!address.parts().empty() && std::ranges::count(peer.addresses, address) == 0) {
    peer.addresses.resize(std::min(peer.addresses.size(), max_peer_addresses - 1));
    peer.add(address);
  }
  const auto size_before = table.size();
  table.on_heard(peer, options.network == dht_network::wan ? network_of(address) : std::nullopt,
                 owner.event_loop().now());
  if (table.contains(peer.id))
    owner.mark(peer.id, peer_value::routing);
  if (table.size() == size_before)
    return;
  forget_regions_near(peer.id);
  is_isolated_ = is_isolated_ || size_before == 0;
  end_isolation();
}

/// Silent peers are checked only after a lookup has succeeded, so an outage does not empty the table.
void dht_node::refresh() {
  unreachable_peers_.clear();
  bootstrap([this](const result<std::size_t>& joined) {
    if (!joined || !silent_peers_.empty())
      return;
    silent_peers_ = table.silent_since(owner.event_loop().now() - options.refresh_interval / 2);
    for (std::size_t i = 0; i < max_parallel_peer_checks; ++i)
      check_next_peer();
  });
}

void dht_node::check_next_peer() {
  if (silent_peers_.empty())
    return;
  const auto peer = std::move(silent_peers_.back());
  silent_peers_.pop_back();
  request(peer, {dht_message::kind::find_node, to_bytes(owner.info().id.data())},
          [weak = weak_from_this(), id = peer.id](const result<dht_message>& response) {
            const auto self = weak.lock();
            if (!self || self->closed_)
              return;
            if (response)
              self->consider(id);
            else if (response.error().code != errc::overloaded) // which is not the peer's fault
              self->table.remove(id);
            self->check_next_peer();
          });
}

void dht_node::end_isolation() {
  if (std::exchange(is_isolated_, false) && options.on_first_peer)
    options.on_first_peer();
}

void dht_node::bootstrap(handler<std::size_t> done) {
  auto peers = table.size() < options.bucket_size ? bootstrap_peers : std::vector<peer_info>{};
  auto dialed = [weak = weak_from_this(), left = std::make_shared<std::size_t>(peers.size() + 1),
                 done = std::move(done)](const peer_id& peer) {
    auto self = weak.lock();
    if (self)
      self->consider(peer); // a peer that was connected already causes no event
    if (--*left > 0)
      return;
    if (!self)
      return done(shutdown_error());
    self->lookup({dht_message::kind::find_node, to_bytes(self->owner.info().id.data())}, {},
                 [node = self.get(), done](const auto& closest) {
                   if (!closest)
                     return done(closest.error());
                   node->refresh_buckets(0);
                   done(node->table.size());
                 });
  };
  for (const auto& peer : peers)
    owner.dial(peer, {.scope = scope_, .value = peer_value::routing},
               [dialed, id = peer.id](const status&) { dialed(id); });
  dialed({});
}

void dht_node::refresh_buckets(std::size_t from) {
  if (from >= std::min(table.bucket_count(), max_refreshed_buckets))
    return;
  bytes key(34); // has the form of a peer id, which some servers require
  key[0] = hash_code::sha2_256;
  key[1] = 32;
  do {
    if (!random_bytes(std::span{key}.subspan(2)))
      return;
  } while (table.bucket_of(key) != from);
  lookup({dht_message::kind::find_node, key}, {}, [this, from](const auto& closest) {
    if (closest)
      refresh_buckets(from + 1);
  });
}

} // namespace weir::libp2p
