#include "node/operations/ipfs/ipfs_services.hpp"

#include "actors/content/unpinned.hpp"
#include "messages/support/log.hpp"
#include "messages/types/text.hpp"
#include "node/support/version.hpp"
#include "storage/blocks/block_store.hpp"

#include <array>

namespace weir::api {

namespace {

constexpr const char* peering_table = "peering";             // peer id → its multiaddrs, separated by spaces
constexpr const char* peering_state_table = "peering-state"; // `peering_stopped` → nothing
constexpr const char* peering_stopped = "stopped";
constexpr std::size_t max_peering_entries = 256;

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
  if (options.swarm_security != "both")
    chosen.security = {options.swarm_security == "tls" ? libp2p::security_protocol::tls
                                                       : libp2p::security_protocol::noise};
  chosen.agent = "weir/" + std::string{version()};
  chosen.limits.max_connections = options.swarm_connections;
  if (options.cluster.create) // a transaction of 16 MiB may be on its way in both directions
    chosen.limits.max_peer_memory = 96U << 20U;
  return chosen;
}

} // namespace

result<std::shared_ptr<ipfs_services>> ipfs_services::start(const node_options& options,
                                                            const std::filesystem::path& data,
                                                            std::shared_ptr<records::record_store> records,
                                                            std::shared_ptr<block_store> blocks) {
  auto self = std::make_shared<ipfs_services>();
  self->identity_file = data / "swarm.key";
  self->share_all = options.share == "all";
  self->blocks = std::move(blocks);
  self->published = std::make_unique<public_blocks>(records);
  self->records_ = std::move(records);
  WEIR_TRY(const auto allowed, parse_each<libp2p::peer_id>(options.allow_peers));
  self->allowed_.insert(allowed.begin(), allowed.end());
  auto bootstrap = options.bootstrap;
  self->public_network = std::erase(bootstrap, "public") > 0;
  if (self->public_network)
    bootstrap.insert(bootstrap.end(), public_bootstrap_peers.begin(), public_bootstrap_peers.end());
  WEIR_TRY(self->bootstrap_peers, parse_each<libp2p::peer_info>(bootstrap));
  if (!options.swarm.empty())
    WEIR_CHECK(self->start_host(options));

  ipfs::fetcher_options fetching;
  fetching.host = self->host.get();
  fetching.bitswap = self->bitswap.get();
  fetching.peering = self->peering.get();
  fetching.gateways = options.fetch_gateways;
  fetching.private_origins = options.private_origins;
  fetching.limits.max_bytes = options.max_fetch_size;
  fetching.limits.progress_timeout = std::chrono::seconds{options.fetch_timeout_s};
  fetching.limits.want_timeout = std::min(fetching.limits.want_timeout, fetching.limits.progress_timeout / 2);
  fetching.scratch_folder = data;
  fetching.is_cluster_member = std::bind_front(&ipfs_services::is_cluster_member, self.get());
  self->fetcher = std::make_shared<ipfs::network_fetcher>(std::move(fetching));
  return self;
}

status ipfs_services::start_host(const node_options& options) {
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(identity_file));
  WEIR_TRY(auto chosen, host_options_of(options));
  WEIR_TRY(host, libp2p::host::start(identity, std::move(chosen)));
  libp2p::bitswap_options serving;
  serving.source = blocks.get();
  serving.may_serve = std::bind_front(&ipfs_services::may_serve, this);
  WEIR_TRY(bitswap, libp2p::bitswap::start(*host, std::move(serving)));
  peering = std::make_unique<libp2p::peering>(*host);
  if (const auto restored = restore_peering(); !restored)
    spdlog::error("cannot read the peering list: {}", to_string(restored.error()));
  for (const auto& peer : bootstrap_peers)
    host->connect(peer, libp2p::address_scope::any, [id = peer.id](const status& connected) {
      if (!connected && connected.error().code != errc::shutting_down)
        spdlog::warn("cannot connect to the bootstrap peer {}: {}", id.text(), to_string(connected.error()));
    });
  return {};
}

void ipfs_services::stop() {
  if (fetcher)
    fetcher->stop();
  peering.reset();
  bitswap.reset();
  host.reset();
}

result<libp2p::peer_id> ipfs_services::id() const {
  if (host)
    return host->self().id();
  const std::lock_guard lock{identity_mutex_};
  WEIR_TRY(const auto identity, libp2p::identity::load_or_create(identity_file));
  return identity.id();
}

status ipfs_services::require_swarm() const {
  if (host)
    return {};
  return fail(errc::precondition, "The node has no swarm. Start it with --swarm, as in --swarm /ip4/0.0.0.0/tcp/4001.");
}

bool ipfs_services::may_serve(const libp2p::peer_id& peer, const cid& block) const {
  return share_all || is_allowed(peer) || published->contains(block)
         || is_public_unpinned(*records_, block).value_or(false);
}

void ipfs_services::set_cluster_members(std::set<libp2p::peer_id> members) {
  {
    const std::lock_guard lock{members_mutex_};
    members_ = std::move(members);
  }
  fetcher->offer_new_blocks();
}

bool ipfs_services::is_cluster_member(const libp2p::peer_id& peer) const {
  const std::lock_guard lock{members_mutex_};
  return members_.contains(peer);
}

bool ipfs_services::is_allowed(const libp2p::peer_id& peer) const {
  return allowed_.contains(peer) || is_cluster_member(peer);
}

status ipfs_services::restore_peering() {
  WEIR_TRY(const bool running, is_peering_running());
  peering->set_running(running);
  return records_->local_scan(peering_table, {}, [this](std::string_view id, std::string_view addresses) {
    const auto peer = libp2p::peer_id::parse(id);
    auto parsed = parse_each<libp2p::multiaddr>(cli::split_at(addresses, ' '));
    if (peer && parsed)
      peering->add({*peer, *std::move(parsed)});
    return true;
  });
}

status ipfs_services::add_peering(const libp2p::peer_info& peer) {
  WEIR_CHECK(require_swarm());
  if (peer.addresses.empty() || peer.id == host->info().id)
    return fail(errc::invalid_argument,
                "A peering entry needs the address of another peer, as in /ip4/192.0.2.1/tcp/4001/p2p/ID.",
                peer.id.text());
  const std::lock_guard lock{peering_mutex_};
  const auto listed = peering->list();
  const auto known = std::ranges::find(listed, peer.id, [](const auto& entry) { return entry.info.id; });
  if (known == listed.end() && listed.size() >= max_peering_entries)
    return fail(errc::too_large, "The peering list is full. Remove a peer first.", {},
                std::to_string(max_peering_entries));
  auto merged = peer;
  if (known != listed.end())
    for (const auto& address : known->info.addresses)
      merged.add(address);
  std::string addresses;
  for (const auto& address : merged.addresses)
    addresses += address.text() + " ";
  const records::local_mutation row{peering_table, peer.id.text(), addresses};
  WEIR_CHECK(records_->local_write({&row, 1}, records::durability::synced));
  peering->add(merged);
  return {};
}

status ipfs_services::remove_peering(const libp2p::peer_id& peer) {
  WEIR_CHECK(require_swarm());
  const std::lock_guard lock{peering_mutex_};
  const records::local_mutation row{peering_table, peer.text(), std::nullopt};
  WEIR_CHECK(records_->local_write({&row, 1}, records::durability::synced));
  return peering->remove(peer) ? status{} : no_such("peer in the peering list", peer.text());
}

status ipfs_services::set_peering_running(bool running) {
  WEIR_CHECK(require_swarm());
  const std::lock_guard lock{peering_mutex_};
  const records::local_mutation row{peering_state_table, peering_stopped,
                                    running ? std::nullopt : std::optional{std::string{}}};
  WEIR_CHECK(records_->local_write({&row, 1}, records::durability::synced));
  peering->set_running(running);
  return {};
}

result<bool> ipfs_services::is_peering_running() const {
  WEIR_TRY(const auto stopped, records_->local_find(peering_state_table, peering_stopped));
  return !stopped;
}

std::function<void(const status&)> reply_from_any_thread(const context& c, const reply<nothing>& done,
                                                         std::chrono::milliseconds timeout) {
  const auto request = c.self->new_request_id(caf::message_priority::normal);
  c.self->request_response_timeout(caf::duration{timeout}, request);
  c.self->add_multiplexed_response_handler(
      request.response_id(),
      caf::behavior{[done](nothing) { done(nothing{}); }, [done](const caf::error& e) { done(from_caf(e)); }});
  return [to = caf::weak_actor_ptr{c.self->ctrl()}, response = request.response_id()](const status& outcome) {
    if (const auto alive = to.lock())
      alive->enqueue(nullptr, response,
                     outcome ? caf::make_message(nothing{}) : caf::make_message(to_caf(outcome.error())), nullptr);
  };
}

} // namespace weir::api
