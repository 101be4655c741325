#pragma once
// A node whose IPFS network and libp2p host are in memory.
#include "actors/ipfs/swarm/swarm_host.hpp"
#include "messages/actors/dag_fetcher.hpp"
#include "storage/hash/block_cid.hpp"
#include "tests/actors/support/service_fixture.hpp"

namespace weir::test {

/// Serves DAGs of one raw block.
struct fake_ipfs_network : dag_fetcher {
  std::map<cid, bytes> blocks;
  std::size_t downloads = 0;

  cid add(const std::string& text) {
    const auto id = *cid_of({.codec = codec::raw}, as_bytes(text));
    blocks[id] = to_bytes(as_bytes(text));
    return id;
  }

  result<dag_totals> fetch(const dag_request& request, const std::stop_token& /* stop */) override {
    if (bytes local; request.local && request.local->get(request.root, local))
      return dag_totals{1, local.size()};
    const auto found = blocks.find(request.root);
    if (found == blocks.end())
      return fail(errc::not_found, "No peer has the block.", request.root.text());
    ++downloads;
    WEIR_CHECK(request.sink->put(found->first, found->second));
    return dag_totals{1, found->second.size()};
  }
  void offer_new_blocks() override {}
};

/// An address is ADDRESS/ID, and its own id is "self".
struct fake_swarm_host : ipfs::swarm_host {
  std::set<std::string> connected;
  std::map<std::string, std::vector<std::string>> peering;
  bool is_peering = true;
  std::size_t samples = 0;
  std::function<void()> listener;

  void peer_event() {
    if (listener)
      std::exchange(listener, {})();
  }

  status require_swarm() const override { return {}; }
  status check_origin(const std::string& text, bool /* by_operator */) const override {
    return text == "private" ? fail(errc::forbidden) : status{};
  }
  result<ipfs::peer_address> parse_peer(const std::string& text) const override {
    const auto slash = text.find('/');
    return ipfs::peer_address{text.substr(slash + 1), {text.substr(0, slash)}};
  }
  result<std::string> parse_peer_id(const std::string& text) const override { return text; }
  void on_next_peer_event(std::function<void()> next) override { listener = std::move(next); }
  ipfs::swarm_sample sample() override {
    ++samples;
    ipfs::swarm_sample taken;
    taken.id = "self";
    for (const auto& id : connected)
      taken.items.push_back({.id = id});
    return taken;
  }
  void connect(const ipfs::peer_address& peer, std::function<void(const status&)> done) override {
    if (peer.id == "down")
      return done(fail(errc::unreachable));
    connected.insert(peer.id);
    peer_event();
    done({});
  }
  void list_peers(const std::string& dnsaddr,
                  std::function<void(result<std::vector<ipfs::peer_address>>)> done) override {
    if (dnsaddr != "/dnsaddr/peers.test")
      return done(fail(errc::unreachable));
    done(std::vector<ipfs::peer_address>{{"down", {}}, {"first", {}}, {"second", {}}});
  }
  bool disconnect(const std::string& id) override { return connected.erase(id) > 0; }
  std::vector<ipfs::peering_entry> peering_entries() override {
    std::vector<ipfs::peering_entry> entries;
    entries.reserve(peering.size());
    for (const auto& [id, addresses] : peering)
      entries.push_back({.id = id, .addresses = addresses});
    return entries;
  }
  void start_peering(const ipfs::peer_address& peer) override { peering[peer.id] = peer.addresses; }
  void stop_peering(const std::string& id) override { peering.erase(id); }
  void set_peering_running(bool running) override { is_peering = running; }
};

struct ipfs_fixture : service_fixture {
  std::shared_ptr<fake_ipfs_network> network = std::make_shared<fake_ipfs_network>();
  std::shared_ptr<fake_swarm_host> host; ///< a new one after each start

  void SetUp() override { start(); }
  void dress(tree_parts& parts) override {
    parts.ipfs_network = network;
    parts.swarm = host = std::make_shared<fake_swarm_host>();
  }
  void undress() override { host->listener = {}; }

  void elapse(std::chrono::milliseconds time) {
    wall += time.count();
    advance(time);
  }
};

} // namespace weir::test
