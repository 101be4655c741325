#pragma once
// The IPFS Kademlia DHT (https://specs.ipfs.tech/routing/kad-dht/), as client and server.
// The threading rules are those of `host`. A node that joins both the public and the local network runs two instances.
// Nothing is republished: the caller repeats `provide` and `put_value` within 48 hours.
#include "adapters/libp2p/host/host.hpp"
#include "messages/types/cid.hpp"

#include <filesystem>
#include <stop_token>

namespace weir::libp2p {

enum class dht_network : std::uint8_t {
  wan, ///< /ipfs/kad/1.0.0, which uses public addresses only
  lan  ///< /ipfs/lan/kad/1.0.0, which uses private and loopback addresses only
};

struct kademlia_options {
  dht_network network = dht_network::wan;
  bool server = false; ///< answers queries and stores records; enable it only on a host that peers can dial

  std::size_t bucket_size = 20; ///< also the number of peers that store a record
  std::size_t concurrency = 10; ///< requests of one lookup
  std::size_t max_lookups = 128;
  std::size_t max_record_bytes = 64 << 20; ///< for values, and again for provider records in memory
  milliseconds request_timeout{10'000};    ///< a lookup that has a result waits a tenth of it for a peer
  milliseconds lookup_timeout{60'000};     ///< after which a lookup ends with what it has found
  milliseconds refresh_interval{600'000};
  std::chrono::seconds record_lifetime{48 * 3600};
  std::function<std::chrono::system_clock::time_point()> clock = std::chrono::system_clock::now;
  std::function<void()> on_first_peer{}; ///< called on the loop thread when a peer is reached after none could be

  bool needs_reachability = false; ///< a server answers only while the host is `reachability::reachable`
  std::filesystem::path folder{};  ///< for the records; without one they are kept in memory
  std::size_t max_provider_disk_bytes = 512 << 20;
  address_scope wan_scope = address_scope::public_only; ///< the addresses that belong to the `wan` network
  /// Called on the loop thread when the host has addresses on this network, and none of those that it had at the start
  /// or at the previous call. Its provider records then lead nowhere. Loopback addresses do not count.
  std::function<void()> on_moved{};
  /// Called on a worker thread when the records in `folder` are damaged and were discarded, or cannot be used.
  std::function<void(const error&)> on_record_error{};
};

struct kademlia_stats {
  bool is_server = false;
  std::size_t table_size = 0, running_lookups = 0, record_bytes = 0;
  std::uint64_t lookups = 0, failed_lookups = 0; ///< that have ended, and those of them that no peer answered
  std::uint64_t requests_served = 0;
};

class dht_node;

/// Every operation can fail with errc::unreachable if no peer answered, and with errc::overloaded at `max_lookups`.
class kademlia {
public:
  /// Connected peers that serve the protocol join the routing table by themselves. On the `wan` network, one that
  /// has dialed this host is first dialed back.
  static result<std::unique_ptr<kademlia>> start(host& owner, kademlia_options options);
  /// Pending operations end with errc::shutting_down.
  ~kademlia();

  /// Dials the peers and looks up the host's own id. The peers are dialed again whenever a refresh finds fewer than
  /// `bucket_size` peers. Returns the size of the routing table, whose other buckets then fill in the background.
  void bootstrap(std::vector<peer_info> peers, handler<std::size_t> done);
  std::vector<peer_info> routing_peers();
  kademlia_stats stats();

  /// errc::not_found.
  void find_peer(const peer_id& peer, handler<peer_info> done);
  /// The same, but the lookup passes over answers that have no dialable address besides those of `failed`.
  void find_moved_peer(const peer_info& failed, handler<peer_info> done);
  /// Announces this host as a provider. Returns how many peers were told. Keys that are close in the keyspace share one
  /// lookup for a minute, so announce many keys in the order of the SHA-256 of their multihashes.
  void provide(const cid& content, handler<std::size_t> done);
  /// Returns up to `max_count` providers; none is not an error. Use `find_peer` for one that has no addresses.
  void find_providers(const cid& content, std::size_t max_count, handler<std::vector<peer_info>> done);
  /// Calls `found` on the loop thread with each provider as it arrives, until `max_count` have TCP addresses.
  void stream_providers(const cid& content, std::size_t max_count, std::stop_token stop,
                        std::function<void(const peer_info&)> found, handler<void> done);

  /// Keys are "/ipns/" or "/pk/" followed by a binary peer id, and values are validated accordingly. Returns how many
  /// peers stored the value. errc::conflict if this host holds a newer one.
  void put_value(const bytes& key, const bytes& value, handler<std::size_t> done);
  /// Returns the newest valid value that the closest peers have, and sends it to those that lack it. errc::not_found.
  void get_value(const bytes& key, handler<bytes> done);
  /// The same, but it fails if no peer answered, although this host holds a value.
  void get_value_from_peers(const bytes& key, handler<bytes> done);

  loop::uv_loop& event_loop() { return host_.event_loop(); }

private:
  explicit kademlia(host& owner) : host_{owner} {}

  host& host_;
  std::shared_ptr<dht_node> node_;
};

} // namespace weir::libp2p
