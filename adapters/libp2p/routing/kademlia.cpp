#include "adapters/libp2p/routing/kademlia.hpp"

#include "adapters/libp2p/routing/dht_node.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Returns a handler for a read of the node's own records. It passes them to `next`, or none if they are busy.
template <class Held, class T>
handler<Held> after_local_read(const handler<T>& done, std::function<void(Held)> next) {
  return [done, next = std::move(next)](const result<Held>& held) {
    if (!held && held.error().code == errc::shutting_down)
      done(held.error());
    else
      next(held.value_or(Held{}));
  };
}

void find_dht_value(dht_node& node, const bytes& key, bool needs_peers, const handler<bytes>& done) {
  node.records.get_value(
      key, after_local_read<std::optional<bytes>>(done, [&node, key, needs_peers, done](std::optional<bytes> held) {
        node.look_up_value(key, std::move(held), needs_peers, done);
      }));
}

} // namespace

result<std::unique_ptr<kademlia>> kademlia::start(host& owner, kademlia_options options) {
  std::unique_ptr<kademlia> started{new kademlia{owner}};
  status outcome;
  owner.event_loop().run([&] {
    started->node_ = std::make_shared<dht_node>(owner, std::move(options));
    outcome = started->node_->start();
  });
  if (!outcome)
    return outcome.error();
  return started;
}

kademlia::~kademlia() {
  event_loop().run([this] { node_->close(); });
  node_->records.join();
  event_loop().run([this] { node_.reset(); }); // after the handlers of the lookups, which may still call in
}

void kademlia::bootstrap(std::vector<peer_info> peers, handler<std::size_t> done) {
  event_loop().run([&] {
    node_->bootstrap_peers = std::move(peers);
    node_->bootstrap(std::move(done));
  });
}

std::vector<peer_info> kademlia::routing_peers() {
  std::vector<peer_info> out;
  event_loop().run([&] { out = node_->table.closest(host_.info().id.data(), SIZE_MAX); });
  return out;
}

kademlia_stats kademlia::stats() {
  kademlia_stats out;
  event_loop().run([&] {
    out = node_->stats;
    out.table_size = node_->table.size();
    out.running_lookups = node_->running_lookups();
    out.record_bytes = node_->records.used_bytes();
  });
  return out;
}

void kademlia::find_peer(const peer_id& peer, handler<peer_info> done) {
  find_moved_peer({peer, {}}, std::move(done));
}

void kademlia::find_moved_peer(const peer_info& failed, handler<peer_info> done) {
  const auto& peer = failed.id;
  event_loop().run([&] {
    auto found = std::make_shared<peer_info>(peer_info{peer, {}});
    auto visit = [node = node_.get(), found, old = failed.addresses](const dht_message& response) {
      if (auto match = std::ranges::find(response.closer_peers, found->id, &peer_info::id);
          match != response.closer_peers.end())
        *found = node->candidates_of(*match);
      if (!old.empty())
        std::erase_if(found->addresses, [&](const multiaddr& address) {
          return !is_dialable(address) || std::ranges::count(old, address) > 0;
        });
      if (auto connected = node->owner.status_of(found->id); connected && !connected->info.addresses.empty())
        *found = connected->info;
      return !found->addresses.empty();
    };
    node_->run_lookup({dht_message::kind::find_node, to_bytes(peer.data())}, {visit, [] { return false; }},
                      [found, done = std::move(done)](const auto& closest) {
                        if (!found->addresses.empty())
                          done(*found);
                        else
                          done(closest ? fail(errc::not_found, "The DHT has no address for the peer.", found->id.text())
                                       : closest.error());
                      });
  });
}

void kademlia::provide(const cid& content, handler<std::size_t> done) {
  event_loop().run([&] {
    dht_message message{dht_message::kind::add_provider, to_bytes(content.multihash())};
    message.providers.push_back(node_->own_info());
    if (message.providers.front().addresses.empty()) {
      event_loop().wake([done = std::move(done)] {
        done(fail(errc::precondition, "The host has no address on this DHT's network. Listen on one or announce one."));
      });
      return;
    }
    node_->records.put_provider(message.key, message.providers.front(),
                                [](const status&) {}); // the copies at other peers suffice
    node_->store_in_region(message, std::move(done));
  });
}

void kademlia::find_providers(const cid& content, std::size_t max_count, handler<std::vector<peer_info>> done) {
  event_loop().run([&] {
    auto found = std::make_shared<std::vector<peer_info>>();
    auto visit = [node = node_.get(), found, max_count](const dht_message& response) {
      for (const auto& provider : response.providers) {
        auto known = std::ranges::find(*found, provider.id, &peer_info::id);
        if (known == found->end() && found->size() < max_count)
          found->push_back(node->filtered(provider));
        else if (known != found->end() && known->addresses.empty())
          *known = node->filtered(provider);
      }
      return found->size() >= max_count;
    };
    const dht_message query{dht_message::kind::get_providers, to_bytes(content.multihash())};
    const auto look_up = [node = node_.get(), query, visit, found, done](std::vector<peer_info> held) {
      visit(dht_message{.providers = std::move(held)});
      node->run_lookup(query, {visit, [found] { return !found->empty(); }}, [found, done](const auto& closest) {
        if (closest || !found->empty())
          done(*found);
        else
          done(closest.error());
      });
    };
    node_->records.get_providers(query.key, after_local_read<std::vector<peer_info>>(done, look_up));
  });
}

void kademlia::stream_providers(const cid& content, std::size_t max_count, std::stop_token stop,
                                std::function<void(const peer_info&)> found, handler<void> done) {
  event_loop().run([&] {
    auto seen = std::make_shared<std::map<peer_id, bool>>(); // whether each had a TCP address
    auto visit = [node = node_.get(), seen, max_count, found = std::move(found)](const dht_message& response) {
      for (const auto& provider : response.providers) {
        const auto reachable = node->candidates_of(provider);
        const bool dialable = std::ranges::any_of(reachable.addresses, is_dialable);
        const bool has_addresses = !reachable.addresses.empty() || !reachable.opaque_addresses.empty();
        if (!dialable && (has_addresses || seen->size() >= 4 * max_count))
          continue;
        const auto [known, is_new] = seen->try_emplace(provider.id, dialable);
        if (is_new || (dialable && !std::exchange(known->second, true)))
          found(reachable);
      }
      return static_cast<std::size_t>(std::ranges::count_if(*seen, [](const auto& entry) { return entry.second; }))
             >= max_count;
    };
    const dht_message query{dht_message::kind::get_providers, to_bytes(content.multihash())};
    const auto look_up = [node = node_.get(), query, visit, stop, done](std::vector<peer_info> held) {
      visit(dht_message{.providers = std::move(held)});
      node->run_lookup(query, {.visit = visit, .waits_for_all = true, .stop = stop},
                       [done](const auto& closest) { done(closest ? status{} : closest.error()); });
    };
    node_->records.get_providers(query.key, after_local_read<std::vector<peer_info>>(done, look_up));
  });
}

void kademlia::put_value(const bytes& key, const bytes& value, handler<std::size_t> done) {
  event_loop().run([&] {
    node_->records.put_value(key, host_.info().id, value, [node = node_.get(), key, value, done](const status& stored) {
      const auto code = stored ? errc::none : stored.error().code;
      if (stored || code == errc::overloaded || code == errc::io) // the copies at other peers suffice
        node->store_at_closest({dht_message::kind::put_value, key, value}, done);
      else
        done(stored.error());
    });
  });
}

void kademlia::get_value(const bytes& key, handler<bytes> done) {
  event_loop().run([&] { find_dht_value(*node_, key, false, done); });
}

void kademlia::get_value_from_peers(const bytes& key, handler<bytes> done) {
  event_loop().run([&] { find_dht_value(*node_, key, true, done); });
}

} // namespace weir::libp2p
