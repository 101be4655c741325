#include "node/operations/ipfs/ipfs_services.hpp"

#include "actors/ipfs/peer_retrievals.hpp"
#include "actors/ipfs/public_links.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "node/config/listeners.hpp"
#include "node/support/version.hpp"
#include "storage/blocks/block_store.hpp"

#include <array>
#include <sstream>

namespace weir::api {

namespace {

/// The bootstrap peers of the public IPFS network that speak TCP, as Kubo 0.40 lists them.
constexpr std::array public_bootstrap_peers{
    "/dnsaddr/bootstrap.libp2p.io/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN",
    "/dnsaddr/bootstrap.libp2p.io/p2p/QmQCU2EcMqAqQPR2i9bChDtGNJchTbq5TbXJJ16u19uLTa",
    "/dnsaddr/bootstrap.libp2p.io/p2p/QmbLHAnMoJPWSCR5Zhtx6BHJX9KiKNN6tpvbUcqanj75Nb",
    "/dnsaddr/bootstrap.libp2p.io/p2p/QmcZf59bWwK5XFi76CZX8cbJ4BhTzzA3gU1ZjYZcYW3dwt",
    "/dnsaddr/va1.bootstrap.libp2p.io/p2p/12D3KooWKnDdG3iXw9eTFijk3EWSunZcFi54Zka4wmtqtt6rPxc8",
    "/ip4/104.131.131.82/tcp/4001/p2p/QmaCpDMGvV2BGHeYERUEnRQAwe3N8SzbUtfsmvsqQLuvuJ",
};

template <class Value>
result<std::vector<Value>> parse_each(const std::vector<std::string>& texts) {
  std::vector<Value> values;
  for (const auto& text : texts) {
    WEIR_TRY(auto value, Value::parse(text));
    values.push_back(std::move(value));
  }
  return values;
}

result<libp2p::host_options> host_options_of(const node_options& options) {
  libp2p::host_options chosen;
  WEIR_TRY(chosen.listen, parse_each<libp2p::multiaddr>(options.swarm));
  WEIR_TRY(chosen.announce, parse_each<libp2p::multiaddr>(options.swarm_announce));
  WEIR_TRY(chosen.append_announce, parse_each<libp2p::multiaddr>(options.swarm_append_announce));
  WEIR_TRY(chosen.no_announce, parse_each<libp2p::ip_range>(options.swarm_no_announce));
  if (options.swarm_security != "both")
    chosen.security = {options.swarm_security == "tls" ? libp2p::security_protocol::tls
                                                       : libp2p::security_protocol::noise};
  chosen.agent = "weir/" + std::string{version()};
  chosen.limits.max_connections = options.swarm_connections;
  if (options.cluster.create) {
    chosen.limits.max_peer_memory = 96U << 20U; // a transaction of 16 MiB may be on its way in both directions
    chosen.limits.max_connections_per_subscriber = chosen.limits.max_connections_per_ip; // Members may share a /56.
  }
  return chosen;
}

/// The saved peers are one local record, of multiaddrs that are separated by spaces. Losing it does no harm.
libp2p::bootstrap_options bootstrap_options_of(const std::vector<libp2p::peer_info>& peers,
                                               const std::shared_ptr<records::record_store>& store) {
  static constexpr const char *table = "saved-peers", *key = "addresses";
  libp2p::bootstrap_options chosen{peers};
  std::istringstream words{store->local_find(table, key).value_or(std::nullopt).value_or("")};
  for (std::string word; words >> word;)
    if (const auto peer = libp2p::peer_info::parse(word))
      chosen.saved_peers.push_back(*peer);
  chosen.save = [store](const std::vector<libp2p::peer_info>& saved) {
    std::string text;
    for (const auto& peer : saved)
      for (const auto& address : peer.texts())
        text += address + " ";
    const records::local_mutation row{table, key, text};
    if (const auto written = store->local_write({&row, 1}, records::durability::lazy); !written)
      spdlog::debug("cannot save the peers for the next start: {}", to_string(written.error()));
  };
  chosen.on_failure = [](const libp2p::peer_id& peer, const error& why) {
    spdlog::warn("cannot connect to the bootstrap peer {}: {}", peer.empty() ? "list" : peer.text(), to_string(why));
  };
  return chosen;
}

template <class Value>
std::vector<std::string> text_of_each(const std::vector<Value>& values) {
  std::vector<std::string> texts;
  std::ranges::transform(values, std::back_inserter(texts), [](const Value& value) { return value.text(); });
  return texts;
}

result<libp2p::peer_info> peer_info_of(const ipfs::peer_address& peer) {
  WEIR_TRY(auto id, libp2p::peer_id::parse(peer.id));
  WEIR_TRY(auto addresses, parse_each<libp2p::multiaddr>(peer.addresses));
  return libp2p::peer_info{std::move(id), std::move(addresses)};
}

class stored_or_retrieved_blocks : public block_source {
public:
  stored_or_retrieved_blocks(block_source& stored, shared_block_cache& retrieved, records::record_store& records)
      : stored_{stored}, retrieved_{retrieved}, records_{records} {}

private:
  status read(const cid& id, bytes& out) override {
    if (!retrieved_.get(id, out))
      WEIR_CHECK(stored_.get(id, out));
    std::ignore = index_public_links(records_, id, out); // The block itself can be served in any case.
    return {};
  }
  result<std::uint64_t> measure(const cid& id) override {
    bytes block;
    return retrieved_.get(id, block) ? result<std::uint64_t>{block.size()} : stored_.size_of(id);
  }

  block_source& stored_;
  shared_block_cache& retrieved_;
  records::record_store& records_;
};

} // namespace

result<std::shared_ptr<ipfs_services>> ipfs_services::start(const node_options& options,
                                                            const std::filesystem::path& data,
                                                            std::shared_ptr<records::record_store> records,
                                                            std::shared_ptr<block_store> blocks) {
  auto self = std::make_shared<ipfs_services>();
  self->identity_file = data / "swarm.key";
  self->share_all = options.share == "all";
  self->private_origins_ = options.private_origins;
  self->blocks = std::move(blocks);
  self->published = std::make_unique<public_blocks>(records);
  self->records_ = std::move(records);
  WEIR_TRY(const auto allowed, parse_each<libp2p::peer_id>(options.allow_peers));
  self->allowed_.insert(allowed.begin(), allowed.end());
  WEIR_CHECK(self->denied.open_imported(data / "denylists"));
  if (!options.denylist.empty()) {
    WEIR_CHECK(self->denied.open(options.denylist));
    WEIR_CHECK(self->denied.watch());
  }
  auto bootstrap = options.bootstrap;
  self->public_network = std::erase(bootstrap, "public") > 0;
  if (self->public_network)
    bootstrap.insert(bootstrap.end(), public_bootstrap_peers.begin(), public_bootstrap_peers.end());
  for (const auto& text : bootstrap) {
    if (const auto list = libp2p::multiaddr::parse(text); list && libp2p::is_peer_list(*list)) {
      self->bootstrap_lists.push_back(*list);
    } else {
      WEIR_TRY(self->bootstrap_peers.emplace_back(), libp2p::peer_info::parse(text));
    }
  }
  if (!options.swarm.empty())
    WEIR_CHECK(self->start_host(options));

  ipfs::fetcher_options fetching;
  fetching.host = self->host.get();
  fetching.bitswap = self->bitswap.get();
  fetching.gateways = options.fetch_gateways;
  fetching.private_origins = options.private_origins;
  fetching.limits.max_bytes = options.max_fetch_size;
  fetching.limits.progress_timeout = std::chrono::seconds{options.fetch_timeout_s};
  fetching.limits.want_timeout = std::min(fetching.limits.want_timeout, fetching.limits.progress_timeout / 2);
  fetching.scratch_folder = data;
  fetching.is_cluster_member = std::bind_front(&ipfs_services::is_cluster_member, self.get());
  self->fetcher = std::make_shared<ipfs::network_fetcher>(fetching);
  if (options.gateway_fetch) {
    constexpr libp2p::milliseconds max_gateway_timeout{30'000};
    fetching.limits.progress_timeout = std::min(fetching.limits.progress_timeout, max_gateway_timeout);
    fetching.is_cluster_member = std::bind_front(&ipfs_services::is_allowed, self.get());
    self->gateway_fetcher = std::make_shared<ipfs::network_fetcher>(std::move(fetching));
  }
  return self;
}

status ipfs_services::start_host(const node_options& options) {
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(identity_file));
  WEIR_TRY(auto chosen, host_options_of(options));
  WEIR_TRY(host, libp2p::host::start(identity, std::move(chosen)));
  libp2p::bitswap_options serving;
  serving.source = blocks.get();
  serving.may_serve = std::bind_front(&ipfs_services::may_serve, this);
  serving.max_fetches = 4096; // above the limits of the pin queue, Kubo's RPC and the gateway together
  if (options.auto_retrieve_rate > 0)
    set_up_retrievals(options, serving);
  WEIR_TRY(bitswap, libp2p::bitswap::start(*host, std::move(serving)));
  peering = std::make_unique<libp2p::peering>(*host);
  const auto on_change = [this] {
    if (const auto listener = peer_listener_.exchange({}))
      (*listener)();
  };
  const auto on_own_state = [this, key = identity.key().encoded(), id = identity.id(),
                             on_change](const libp2p::own_status& own) {
    self_.store(std::make_shared<own_peer>(own_peer{id.text(), key, libp2p::peer_info{id, own.announced}.texts()}));
    on_change();
  };
  WEIR_TRY(reachability_, reachability_services::start(*host, options, on_own_state));
  host->subscribe([on_change](libp2p::peer_event, const libp2p::peer_id&) { on_change(); });
  WEIR_TRY(reservations_, libp2p::relay_reservations::start(*host));
  if (!bootstrap_peers.empty() || !bootstrap_lists.empty()) {
    auto joining = bootstrap_options_of(bootstrap_peers, records_);
    joining.peer_lists = bootstrap_lists;
    bootstrapper_ = std::make_unique<libp2p::bootstrapper>(*host, std::move(joining));
  }
  return {};
}

/// Only a block below a public root is retrieved, whatever else the peer may have. Members retrieve for themselves.
void ipfs_services::set_up_retrievals(const node_options& options, libp2p::bitswap_options& serving) {
  retrievals = std::make_shared<ipfs::peer_retrievals>(options.auto_retrieve_rate, [this](const std::string& text) {
    if (const auto peer = libp2p::peer_id::parse(text); peer && bitswap)
      bitswap->recheck_wants(*peer);
  });
  served_blocks_ = std::make_unique<stored_or_retrieved_blocks>(*blocks, retrievals->retrieved, *records_);
  serving.source = served_blocks_.get();
  serving.on_missing = [this](const libp2p::peer_id& peer, const cid& block) {
    return !is_cluster_member(peer) && published->contains(block) && retrievals->request(peer.text(), block);
  };
}

void ipfs_services::stop() {
  if (gateway_fetcher)
    gateway_fetcher->stop();
  if (fetcher)
    fetcher->stop();
  reachability_.reset();
  bootstrapper_.reset();
  reservations_.reset();
  peering.reset();
  bitswap.reset();
  host.reset();
  peer_listener_.store({});
}

result<own_peer> ipfs_services::load_self() const {
  const std::lock_guard lock{identity_mutex_};
  if (!known_self()) {
    WEIR_TRY(const auto identity, libp2p::identity::load_or_create(identity_file));
    self_.store(std::make_shared<own_peer>(own_peer{identity.id().text(), identity.key().encoded(), {}}));
  }
  return *known_self();
}

status ipfs_services::require_swarm() const {
  if (host)
    return {};
  return fail(errc::precondition, "The node has no swarm. Start it with --swarm, as in --swarm /ip4/0.0.0.0/tcp/4001.");
}

bool ipfs_services::may_serve(const libp2p::peer_id& peer, const cid& block) const {
  return is_cluster_member(peer) || ((allowed_.contains(peer) || is_public_block(block)) && !denied.contains(block));
}

bool ipfs_services::is_public_block(const cid& block) const {
  return share_all || published->contains(block) || is_public_unpinned(*records_, block).value_or(false);
}

void ipfs_services::set_cluster_members(std::set<libp2p::peer_id> members) {
  members_.store(std::make_shared<std::set<libp2p::peer_id>>(std::move(members)));
  fetcher->offer_new_blocks();
}

bool ipfs_services::is_cluster_member(const libp2p::peer_id& peer) const {
  const auto members = members_.load();
  return members && members->contains(peer);
}

bool ipfs_services::is_allowed(const libp2p::peer_id& peer) const {
  return allowed_.contains(peer) || is_cluster_member(peer);
}

/// Names are checked when they are resolved, so this only reports early what is known already.
status ipfs_services::check_origin(const std::string& text, bool by_operator) const {
  WEIR_TRY(const auto origin, ipfs::origin::parse(text));
  const auto is_private = [](const libp2p::multiaddr& address) {
    return !libp2p::in_scope(address, libp2p::address_scope::public_only);
  };
  if (!by_operator && !private_origins_
      && (origin.peer ? std::ranges::any_of(origin.peer->addresses, is_private) : is_local_url(origin.gateway)))
    return fail(errc::forbidden, "An origin must have a public address, unless the node runs with --private-origins.",
                text);
  return origin.peer ? require_swarm() : status{};
}

result<ipfs::peer_address> ipfs_services::parse_peer(const std::string& text) const {
  WEIR_TRY(const auto peer, libp2p::peer_info::parse(text));
  return ipfs::peer_address{peer.id.text(), text_of_each(peer.addresses)};
}

result<std::string> ipfs_services::parse_peer_id(const std::string& text) const {
  WEIR_TRY(const auto id, libp2p::peer_id::parse(text));
  return id.text();
}

void ipfs_services::on_next_peer_event(std::function<void()> listener) {
  peer_listener_.store(std::make_shared<std::function<void()>>(std::move(listener)));
}

ipfs::swarm_sample ipfs_services::sample() {
  ipfs::swarm_sample taken;
  taken.share = share_all ? "all" : "public";
  if (!host)
    return taken;
  for (const auto& p : host->peers())
    taken.items.push_back({p.info.id.text(), p.remote.text(), p.outbound ? "outbound" : "inbound", p.security, p.agent,
                           p.protocols, p.streams, p.bytes_sent, p.bytes_received, is_allowed(p.info.id),
                           text_of_each(p.info.addresses)});
  const auto traffic = bitswap->stats();
  taken.enabled = true;
  taken.id = host->info().id.text();
  reachability_->fill(taken);
  taken.peers = taken.items.size();
  taken.blocks_sent = traffic.blocks_sent;
  taken.bytes_sent = traffic.bytes_sent;
  taken.blocks_received = traffic.blocks_received;
  taken.bytes_received = traffic.bytes_received;
  return taken;
}

void ipfs_services::connect(const ipfs::peer_address& peer, std::function<void(const status&)> done) {
  const auto info = peer_info_of(peer);
  info ? host->dial(*info, {.find_addresses = true}, std::move(done)) : done(info.error());
}

void ipfs_services::list_peers(const std::string& dnsaddr,
                               std::function<void(result<std::vector<ipfs::peer_address>>)> done) {
  const auto list = libp2p::multiaddr::parse(dnsaddr);
  if (!list)
    return done(list.error());
  host->resolve_peers(*list, [done = std::move(done)](const result<std::vector<libp2p::peer_info>>& listed) {
    if (!listed)
      return done(listed.error());
    std::vector<ipfs::peer_address> peers;
    for (const auto& peer : *listed)
      peers.push_back({peer.id.text(), text_of_each(peer.addresses)});
    done(std::move(peers));
  });
}

bool ipfs_services::disconnect(const std::string& id) {
  const auto peer = libp2p::peer_id::parse(id);
  const bool is_connected = peer && host->status_of(*peer);
  if (is_connected)
    host->disconnect(*peer);
  return is_connected;
}

std::vector<ipfs::peering_entry> ipfs_services::peering_entries() {
  std::vector<ipfs::peering_entry> entries;
  for (const auto& entry : peering->list())
    entries.push_back({entry.info.id.text(), entry.info.texts(), entry.connected, entry.failures,
                       entry.last_error ? entry.last_error->message : ""});
  return entries;
}

void ipfs_services::start_peering(const ipfs::peer_address& peer) {
  if (const auto info = peer_info_of(peer))
    peering->add(*info);
}

void ipfs_services::stop_peering(const std::string& id) {
  if (const auto peer = libp2p::peer_id::parse(id))
    peering->remove(*peer);
}

} // namespace weir::api
