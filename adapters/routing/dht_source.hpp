#pragma once
// One Kademlia DHT as a source of the router. It is created, used and destroyed on the router's loop.
#include "adapters/libp2p/routing/kademlia.hpp"
#include "adapters/routing/source.hpp"

#include <list>

namespace weir::routing {

class dht_source : public source {
public:
  /// `on_joined` is called whenever an empty routing table has been filled, or the host has moved to other addresses.
  dht_source(std::shared_ptr<loop::uv_loop> loop, std::function<void()> on_joined)
      : loop_{std::move(loop)}, on_joined_{std::make_shared<std::function<void()>>(std::move(on_joined))} {}

  /// Uses those of `bootstrap_peers` that belong to the network.
  status start(libp2p::host& host, libp2p::kademlia_options options,
               const std::vector<libp2p::peer_info>& bootstrap_peers);
  libp2p::kademlia_stats stats() const { return dht_->stats(); }
  /// Whether the node has peers on this network, or bootstrap peers for it.
  bool is_in_use() const { return !bootstrap_peers_.empty() || stats().table_size > 0; }

  void providers_of(const find_providers& wanted, const callback<peer_routes>& done) override;
  void stream_providers(const cid& block, const std::stop_token& stop,
                        const std::function<void(const peer_routes&)>& found, const callback<nothing>& done) override;
  void addresses_of(const std::string& name, const callback<peer_routes>& done) override;
  void other_addresses_of(const libp2p::peer_info& failed, const callback<peer_routes>& done) override;
  void record_of(const std::string& name, const callback<bytes>& done) override;
  void remote_record_of(const std::string& name, const callback<bytes>& done) override;
  void publish(const announce& what, const callback<std::size_t>& done) override;

private:
  /// Returns a handler that calls `done` on the router's loop, unless this source has been destroyed.
  template <class T>
  libp2p::handler<T> on_loop(callback<T> done);
  /// Looks up the addresses of a provider whose record has none.
  void complete(const libp2p::peer_info& provider, const callback<peer_route>& done);

  std::shared_ptr<loop::uv_loop> loop_;
  std::shared_ptr<std::function<void()>> on_joined_;
  std::vector<libp2p::peer_info> bootstrap_peers_;
  std::list<std::shared_ptr<void>> callbacks_; ///< the host's thread holds only weak pointers to them
  std::unique_ptr<libp2p::kademlia> dht_;
};

} // namespace weir::routing
