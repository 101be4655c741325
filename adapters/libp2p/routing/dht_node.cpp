// The routing table's upkeep and the server side of the DHT.
#include "adapters/libp2p/routing/dht_node.hpp"

#include "adapters/libp2p/routing/ipns_record.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t max_providers_per_key = 20;
/// Finding a key for bucket n takes about 2^n hashes. The lookup of the host's own id covers the later buckets.
constexpr std::size_t max_refreshed_buckets = 12;
constexpr milliseconds dht_stream_idle_timeout{60'000};

record_cache make_cache(const kademlia_options& options, std::size_t per_key) {
  return record_cache{{options.max_record_bytes, options.max_record_bytes, per_key, options.record_lifetime}};
}

} // namespace

dht_node::dht_node(host& on, kademlia_options chosen)
    : owner{on}, options{std::move(chosen)}, table{on.info().id, options.bucket_size},
      protocol_{options.network == dht_network::lan ? "/ipfs/lan/kad/1.0.0" : "/ipfs/kad/1.0.0"},
      scope_{options.network == dht_network::lan ? address_scope::private_only : address_scope::public_only},
      providers_{make_cache(options, max_providers_per_key)}, values_{make_cache(options, 1)}, refresh_timer_{
                                                                                                   on.event_loop()} {}

status dht_node::start() {
  if (options.server)
    WEIR_CHECK(owner.add_protocol(protocol_, [this](const stream_ptr& client) { serve(client); }));
  serving_ = options.server;
  subscription_ = owner.subscribe([this](peer_event event, const peer_id& peer) {
    if (event != peer_event::identified)
      return;
    consider(peer);
    if (is_isolated_ && table.contains(peer))
      end_isolation();
  });
  for (const auto& peer : owner.peers())
    consider(peer.info.id);
  auto refresh = [this] { bootstrap([](const auto&) {}); };
  refresh_timer_.start(options.refresh_interval, refresh, options.refresh_interval);
  return {};
}

void dht_node::close() {
  closed_ = true;
  refresh_timer_.stop();
  owner.unsubscribe(subscription_);
  if (serving_)
    owner.remove_protocol(protocol_);
  while (!lookups_.empty())
    end_lookup(std::shared_ptr{lookups_.back()});
}

peer_info dht_node::filtered(const peer_info& peer) const {
  peer_info out{peer.id, {}};
  for (const auto& address : peer.addresses)
    if (in_scope(address, scope_))
      out.add(address);
  return out;
}

void dht_node::consider(const peer_id& peer) {
  auto connected = owner.status_of(peer);
  if (!connected || !in_scope(connected->remote, scope_))
    return;
  if (connected->outbound)
    connected->info.add(connected->remote);
  auto reachable = filtered(connected->info);
  const auto size_before = table.size();
  if (std::ranges::find(connected->protocols, protocol_) == connected->protocols.end() || reachable.addresses.empty())
    return table.remove(peer);
  table.update(reachable);
  if (table.contains(peer))
    owner.mark(peer, peer_value::routing);
  if (table.size() == size_before)
    return;
  forget_regions_near(peer);
  is_isolated_ = is_isolated_ || size_before == 0;
  end_isolation();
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

std::vector<peer_info> dht_node::stored_providers(const bytes& key) {
  std::vector<peer_info> out;
  for (const auto& encoded : providers_.get(key, options.clock()))
    if (auto provider = decode_dht_peer(encoded))
      out.push_back(*std::move(provider));
  return out;
}

status dht_node::store_provider(const bytes& key, const peer_info& provider) {
  return providers_.put(key, provider.id, encode_dht_peer(filtered(provider)), options.clock());
}

result<bool> dht_node::supersedes(const bytes& key, const bytes& value, const std::optional<bytes>& current) const {
  auto text = as_text(key);
  bool is_name = text.starts_with("/ipns/");
  if (!is_name && !text.starts_with("/pk/"))
    return fail(errc::unsupported, "A DHT key must begin with /ipns/ or /pk/.");
  WEIR_TRY(auto id, peer_id::from_bytes(as_bytes(text.substr(text.find('/', 1) + 1))));
  if (!is_name) {
    WEIR_TRY(auto decoded, public_key::decode(value));
    if (decoded.id() != id || decoded.encoded() != value)
      return fail(errc::signature, "The public key does not match the DHT key.", id.text());
    return true;
  }
  WEIR_TRY(auto offered, ipns::validate_record(id, value, options.clock()));
  auto held = current ? ipns::validate_record(id, *current, options.clock()) : error{};
  return !held || ipns::is_newer(offered, *held)
         || (!ipns::is_newer(*held, offered) && as_text(value) >= as_text(*current));
}

std::optional<bytes> dht_node::stored_value(const bytes& key) {
  auto held = values_.get(key, options.clock());
  if (held.empty() || !supersedes(key, held.front(), std::nullopt))
    return std::nullopt;
  return held.front();
}

status dht_node::store_value(const bytes& key, const peer_id& sender, const bytes& value) {
  WEIR_TRY(bool newer, supersedes(key, value, stored_value(key)));
  if (!newer)
    return fail(errc::conflict, "A newer record exists for this key. Publish with a higher sequence number.");
  return values_.put(key, sender, value, options.clock());
}

void dht_node::serve(const stream_ptr& client) {
  auto on_query = [weak = weak_from_this(), client](const result<std::optional<bytes>>& encoded) {
    auto self = weak.lock();
    if (!self || !encoded || !*encoded)
      return;
    auto query = dht_message::decode(**encoded);
    auto response = query ? self->answer(client->peer(), *query) : query.error();
    if (!response)
      return client->reset();
    if (*response)
      client->write_message((*response)->encode());
    client->when_drained(0, [weak, client](const status& sent) {
      if (auto node = weak.lock(); node && sent)
        node->serve(client);
    });
  };
  client->read_message(dht_message::max_request_size, dht_stream_idle_timeout, on_query);
}

result<std::optional<dht_message>> dht_node::answer(const peer_id& sender, const dht_message& query) {
  using kind = dht_message::kind;
  dht_message response{query.type, query.key};
  if (query.type == kind::ping)
    return std::optional{response};
  if (query.key.empty() || (query.type == kind::put_value && !query.value))
    return fail(errc::protocol, "The DHT request lacks its key or value.");
  if (query.type == kind::put_value) {
    WEIR_CHECK(store_value(query.key, sender, *query.value));
    response.value = query.value;
    return std::optional{response};
  }
  if (query.type == kind::add_provider) { // a peer may announce only itself
    auto own = std::ranges::find(query.providers, sender, &peer_info::id);
    if (own == query.providers.end())
      return fail(errc::forbidden, "A provider record must name its sender.");
    WEIR_CHECK(store_provider(query.key, *own));
    return std::optional<dht_message>{};
  }
  response.closer_peers = table.closest(query.key, options.bucket_size + 1);
  std::erase_if(response.closer_peers, [&](const peer_info& peer) { return peer.id == sender; });
  response.closer_peers.resize(std::min(response.closer_peers.size(), options.bucket_size));
  if (query.type == kind::get_value) {
    response.value = stored_value(query.key);
  } else if (query.type == kind::get_providers) {
    response.providers = stored_providers(query.key);
  } else if (auto target =
                 peer_id::from_bytes(query.key)) { // a DHT client is found through the servers it is connected to
    auto connected = owner.status_of(*target);
    if (connected && *target != sender
        && (response.closer_peers.empty() || response.closer_peers.front().id != *target))
      if (auto reachable = filtered(connected->info); !reachable.addresses.empty())
        response.closer_peers.insert(response.closer_peers.begin(), std::move(reachable));
  }
  return std::optional{response};
}

} // namespace weir::libp2p
