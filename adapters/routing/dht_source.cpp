#include "adapters/routing/dht_source.hpp"

#include "adapters/libp2p/routing/ipns_record.hpp"

#include <algorithm>

namespace weir::routing {

namespace {

peer_route dht_route(const libp2p::peer_info& peer) {
  peer_route route{peer.id.text(), {}, "dht"};
  for (const auto& address : peer.addresses)
    route.addresses.push_back(address.text());
  return route;
}

} // namespace

template <class T>
libp2p::handler<T> dht_source::on_loop(callback<T> done) {
  const auto kept = std::make_shared<callback<T>>(std::move(done));
  const auto place = callbacks_.insert(callbacks_.end(), kept);
  return [this, loop = loop_, weak = std::weak_ptr{kept}, place](const result<T>& outcome) {
    loop->wake([this, weak, place, outcome] {
      if (const auto waiting = weak.lock()) {
        callbacks_.erase(place);
        (*waiting)(outcome);
      }
    });
  };
}

status dht_source::start(libp2p::host& host, libp2p::kademlia_options options,
                         const std::vector<libp2p::peer_info>& bootstrap_peers) {
  using libp2p::address_scope;
  const auto scope =
      options.network == libp2p::dht_network::lan ? address_scope::private_only : address_scope::public_only;
  for (const auto& peer : bootstrap_peers)
    if (std::ranges::any_of(peer.addresses, [scope](const auto& address) { return libp2p::in_scope(address, scope); }))
      bootstrap_peers_.push_back(peer);
  options.on_first_peer = [this, loop = loop_, alive = std::weak_ptr{on_joined_}] {
    loop->wake([this, alive] {
      if (!alive.expired())
        dht_->bootstrap(bootstrap_peers_, on_loop<std::size_t>([this](const auto&) { (*on_joined_)(); }));
    });
  };
  options.on_moved = options.on_first_peer;
  WEIR_TRY(dht_, libp2p::kademlia::start(host, std::move(options)));
  dht_->bootstrap(bootstrap_peers_, [](const auto&) {});
  return {};
}

void dht_source::complete(const libp2p::peer_info& provider, const callback<peer_route>& done) {
  if (!provider.addresses.empty())
    return done(dht_route(provider));
  dht_->find_peer(provider.id, on_loop<libp2p::peer_info>([provider, done](const result<libp2p::peer_info>& found) {
                    done(dht_route(found.value_or(provider)));
                  }));
}

void dht_source::providers_of(const find_providers& wanted, const callback<peer_routes>& done) {
  using peers = std::vector<libp2p::peer_info>;
  dht_->find_providers(wanted.cid, wanted.max, on_loop<peers>([this, done](const result<peers>& found) {
                         if (!found || found->empty())
                           return found ? done(peer_routes{}) : done(found.error());
                         ask_all<peer_route>(*found, std::bind_front(&dht_source::complete, this), done);
                       }));
}

void dht_source::stream_providers(const cid& block, const std::stop_token& stop,
                                  const std::function<void(const peer_routes&)>& found, const callback<nothing>& done) {
  constexpr std::size_t max_providers = 100;
  // The callback for the end owns `found`, so that it is used and destroyed on this loop only.
  const auto kept = std::make_shared<std::function<void(const peer_routes&)>>(found);
  auto on_provider = [loop = loop_, weak = std::weak_ptr{kept}](const libp2p::peer_info& provider) {
    loop->wake([weak, route = dht_route(provider)] {
      if (const auto report = weak.lock())
        (*report)({route});
    });
  };
  dht_->stream_providers(block, max_providers, stop, on_provider,
                         on_loop<void>([kept, done](const status&) { done(nothing{}); }));
}

void dht_source::addresses_of(const std::string& name, const callback<peer_routes>& done) {
  const auto id = libp2p::peer_id::parse(name);
  id ? other_addresses_of({*id, {}}, done) : done(id.error());
}

void dht_source::other_addresses_of(const libp2p::peer_info& failed, const callback<peer_routes>& done) {
  dht_->find_moved_peer(failed, on_loop<libp2p::peer_info>([done](const result<libp2p::peer_info>& found) {
                          if (found)
                            return done(peer_routes{dht_route(*found)});
                          found.error().code == errc::not_found ? done(peer_routes{}) : done(found.error());
                        }));
}

void dht_source::record_of(const std::string& name, const callback<bytes>& done) {
  const auto id = libp2p::peer_id::parse(name);
  id ? dht_->get_value(libp2p::ipns::routing_key(*id), on_loop(done)) : done(id.error());
}

void dht_source::remote_record_of(const std::string& name, const callback<bytes>& done) {
  const auto id = libp2p::peer_id::parse(name);
  id ? dht_->get_value_from_peers(libp2p::ipns::routing_key(*id), on_loop(done)) : done(id.error());
}

void dht_source::publish(const announce& what, const callback<std::size_t>& done) {
  if (!what.cid.empty())
    return dht_->provide(what.cid, on_loop(done));
  const auto id = libp2p::peer_id::parse(what.record.name);
  id ? dht_->put_value(libp2p::ipns::routing_key(*id), what.record.data, on_loop(done)) : done(id.error());
}

} // namespace weir::routing
