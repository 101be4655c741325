// The server side of the DHT.
#include "adapters/libp2p/routing/dht_node.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr milliseconds dht_stream_idle_timeout{60'000};

} // namespace

status dht_node::set_serving(bool serving) {
  if (serving && !stats.is_server)
    WEIR_CHECK(owner.add_protocol(protocol_, [this](const stream_ptr& client) { serve(client); }));
  if (!serving && stats.is_server)
    owner.remove_protocol(protocol_);
  stats.is_server = serving;
  return {};
}

void dht_node::serve(const stream_ptr& client) {
  const auto respond = [weak = weak_from_this(), client](const result<std::optional<dht_message>>& response) {
    if (!response)
      return client->reset();
    if (*response)
      client->write_message((*response)->encode());
    client->when_drained(0, [weak, client](const status& sent) {
      if (auto node = weak.lock(); node && sent)
        node->serve(client);
    });
  };
  auto on_query = [weak = weak_from_this(), client, respond](const result<std::optional<bytes>>& encoded) {
    auto self = weak.lock();
    if (!self || !encoded || !*encoded)
      return;
    const auto query = dht_message::decode(**encoded);
    if (!query || !self->stats.is_server)
      return client->reset();
    ++self->stats.requests_served;
    self->answer(client->peer(), *query, respond);
  };
  client->read_message(dht_message::max_request_size, dht_stream_idle_timeout, on_query);
}

void dht_node::answer(const peer_id& sender, const dht_message& query, const responder& respond) {
  using kind = dht_message::kind;
  dht_message response{query.type, query.key};
  if (query.type == kind::ping)
    return respond(std::optional{response});
  if (query.key.empty() || (query.type == kind::put_value && !query.value))
    return respond(fail(errc::protocol, "The DHT request lacks its key or value."));
  const auto respond_when_stored = [&respond](std::optional<dht_message> receipt) {
    return [respond, receipt = std::move(receipt)](const status& stored) {
      stored ? respond(receipt) : respond(stored.error());
    };
  };
  if (query.type == kind::put_value) {
    response.value = query.value;
    return records.put_value(query.key, sender, *query.value, respond_when_stored(response));
  }
  if (query.type == kind::add_provider) { // a peer may announce only itself
    const auto own = std::ranges::find(query.providers, sender, &peer_info::id);
    if (own == query.providers.end())
      return respond(fail(errc::forbidden, "A provider record must name its sender."));
    return records.put_provider(query.key, filtered(*own), respond_when_stored(std::nullopt));
  }
  response.closer_peers = closer_peers(sender, query);
  // If the records are busy, the closer peers still help the client.
  if (query.type == kind::get_value)
    return records.get_value(query.key, [respond, response](const result<std::optional<bytes>>& held) mutable {
      response.value = held.value_or(std::nullopt);
      respond(std::optional{std::move(response)});
    });
  if (query.type == kind::get_providers)
    return records.get_providers(query.key, [respond, response](const result<std::vector<peer_info>>& held) mutable {
      response.providers = held.value_or({});
      respond(std::optional{std::move(response)});
    });
  respond(std::optional{std::move(response)});
}

std::vector<peer_info> dht_node::closer_peers(const peer_id& sender, const dht_message& query) {
  // The sender is named if it is among the closest, but does not take the place of a peer that it can use.
  auto peers = table.closest(query.key, options.bucket_size + 1);
  if (peers.size() > options.bucket_size
      && (peers.back().id == sender || std::ranges::count(peers, sender, &peer_info::id) == 0))
    peers.pop_back();
  const auto target = peer_id::from_bytes(query.key);
  if (query.type != dht_message::kind::find_node || !target || std::ranges::count(peers, *target, &peer_info::id) > 0)
    return peers;
  // A DHT client is found through the servers that it has been connected to, even if it has no address on this network.
  // That does not apply to the host's own and its protected peers' addresses, which may be those of a private cluster.
  const bool is_own = *target == owner.info().id;
  const auto reported = is_own ? peer_info{*target, owner.own_state().announced} : owner.reported_addresses(*target);
  auto shown = filtered(reported);
  if (shown.addresses.empty() && shown.opaque_addresses.empty() && !is_own && !owner.is_protected(*target))
    shown = reported;
  if (!shown.addresses.empty() || !shown.opaque_addresses.empty())
    peers.insert(peers.begin(), std::move(shown));
  return peers;
}

} // namespace weir::libp2p
