#pragma once
// A libp2p host: it listens and dials over TCP, QUIC and WebSocket, authenticates peers, and dispatches streams by
// protocol. It answers identify and ping itself. docs/internals/libp2p.md has an overview.
//
// The host runs one thread with a libuv loop. Any thread may call its methods, which wait briefly for that loop. All
// callbacks run on the loop thread and must not block. Destroy the services that use a host before the host, and
// destroy neither from a callback.
#include "adapters/libp2p/core/keys.hpp"
#include "adapters/libp2p/host/own_addresses.hpp"
#include "adapters/libp2p/host/resolver.hpp"
#include "adapters/libp2p/transport/stream.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

struct host_limits {
  /// At this number, a new connection replaces that of the least valuable peer: see `peer_value`. Idle connections are
  /// closed earlier: see `high_water`.
  std::size_t max_connections = 512;
  std::size_t max_connections_per_peer = 4; ///< a further one replaces the oldest
  std::size_t max_connections_per_ip = 64;  ///< inbound
  std::size_t max_handshakes = 128;         ///< inbound
  std::size_t max_dials = 256;              ///< peers that are dialed at once
  std::size_t max_streams = 1024;           ///< per connection and direction
  std::size_t max_peer_memory = 32 << 20;   ///< bytes in the stream buffers of one peer
  std::size_t max_memory = 512 << 20;       ///< and of all peers

  milliseconds dial_timeout{30'000};        ///< for all addresses of a peer, with DNS
  milliseconds handshake_timeout{15'000};   ///< for one connection
  milliseconds negotiation_timeout{10'000}; ///< for selecting a stream's protocol, and for identify and ping
  milliseconds stall_timeout{60'000};       ///< see stream.hpp
  milliseconds keepalive_interval{30'000};  ///< a connection is closed in its third interval of silence
  milliseconds idle_after{20'000};          ///< without stream traffic
  // These apply to background dials only.
  milliseconds connect_timeout{5'000};                             ///< for the peer's first answer
  milliseconds min_dial_backoff{5'000}, max_dial_backoff{300'000}; ///< for an address that failed
  // These apply to peers that are reached through a relay.
  std::size_t max_relayed = 32;            ///< connections in each direction
  milliseconds hole_punch_interval{4'000}; ///< between the attempts at a direct connection

  std::size_t max_connections_per_subscriber = 8; ///< inbound, from one outside IPv4 address or IPv6 /56

  /// At `high_water` connections besides those of protected peers, idle ones are closed until `low_water` are left.
  /// Both grow in proportion with a `max_connections` above its default, and are at most all and three quarters of it.
  std::size_t high_water = 96, low_water = 32;
};

enum class security_protocol : std::uint8_t { tls, noise };

struct host_options {
  std::vector<multiaddr> listen;   ///< none for a host that only dials
  std::vector<multiaddr> announce; ///< told to peers in place of the listen addresses
  std::vector<security_protocol> security{security_protocol::tls, security_protocol::noise}; ///< preferred first
  std::string agent = "weir";
  /// Decides whether an authenticated peer may stay connected. The default admits all.
  std::function<bool(const peer_id&)> admit;
  name_service names = system_name_service();
  host_limits limits;
  std::vector<multiaddr> append_announce{}; ///< told to peers besides the other addresses
  std::vector<ip_range> no_announce{};      ///< addresses in these ranges are never told to peers
  /// The addresses that count as outside of the host's network, for observed addresses, AutoNAT and limits.
  address_scope outside = address_scope::public_only;
};

struct peer_status {
  peer_info info;   ///< with the addresses that the peer says it listens on
  multiaddr remote; ///< of its newest connection
  bool outbound = false;
  std::string security, agent;
  std::vector<std::string> protocols;
  std::size_t connections = 0, streams = 0, buffered_bytes = 0;
  std::uint64_t bytes_received = 0, bytes_sent = 0;
};

enum class peer_event : std::uint8_t {
  identified,  ///< a connection is usable, or the peer reported new addresses or protocols
  disconnected ///< the last connection has closed
};

/// What a connection is worth at `max_connections`, lowest first. A new connection replaces the least recently used
/// one of the lowest value. One that is `requested` or in a `transfer` gives way only to a higher value, and a
/// protected peer never does.
enum class peer_value : std::uint8_t {
  none,
  routing,   ///< the peer has entered a routing table
  requested, ///< `connect` named the peer, and the connection is not idle
  transfer   ///< blocks were exchanged within `idle_after`
};

struct dial_options {
  address_scope scope = address_scope::any;
  peer_value value = peer_value::requested; ///< below `requested`, the peer is not dialed through relays
  /// For peers that others have named. Addresses that failed lately are skipped, with errc::overloaded if none is
  /// left, and a quarter of `max_dials` stays free. It has no effect on a protected peer.
  bool background = false;
  /// A peer without addresses is dialed at those that it last had, and then at those that the peer finder returns.
  /// For a transfer, so is a peer whose addresses fail or are slow to answer.
  bool find_addresses = false;
};

/// Looks up the addresses of a peer. It is called on the loop thread, and calls `found` once, on any thread.
using peer_finder = std::function<void(const peer_id& peer, std::function<void(std::vector<multiaddr>)> found)>;
/// A `peer_finder` that also gets the addresses that have failed, so that it can pass over outdated answers.
using address_finder = std::function<void(const peer_info& failed, std::function<void(std::vector<multiaddr>)> found)>;

class host {
public:
  using stream_handler = std::function<void(stream_ptr)>;
  using peer_listener = std::function<void(peer_event, const peer_id&)>;

  /// errc::io if an address cannot be bound, errc::unsupported if it is not TCP, QUIC or WebSocket.
  static result<std::unique_ptr<host>> start(const identity& self, host_options options);
  /// Closes all connections. Pending operations end with errc::shutting_down.
  ~host();

  const identity& self() const;
  /// The id, and the addresses that were announced at the start. A wildcard listen address yields one for each
  /// interface. `own_state` has the current addresses.
  const peer_info& info() const;
  own_status own_state();
  /// Calls `changed` after each change of `own_state`. Returns the number that `unsubscribe` takes.
  std::size_t watch_own_state(std::function<void()> changed);
  /// Replaces the addresses from this source. Connected peers are told if the announced addresses change.
  void set_addresses(address_source source, std::vector<multiaddr> addresses);
  void set_reachability(reachability found);
  /// Use `post` on it to reach a stream from another thread.
  loop::uv_loop& event_loop();

  /// Succeeds once the peer is connected and identify has ended. Addresses outside `scope` are not dialed, also when
  /// DNS yields them. Errors: unreachable, timeout, unauthenticated (another peer answered), forbidden, overloaded.
  /// A peer behind a relay is connected once hole punching has led to a direct connection.
  void connect(const peer_info& peer, address_scope scope, handler<void> done);
  /// `connect` with options.
  void dial(const peer_info& peer, const dial_options& how, handler<void> done);
  /// Once this returns, the previous finder is no longer called, and its pending lookups have failed.
  void set_peer_finder(peer_finder finder);
  /// The same. A host has one finder, of either kind.
  void set_address_finder(address_finder finder);
  void disconnect(const peer_id& peer);
  /// Returns the peers that a /dnsaddr/HOST lists. errc::unreachable if it has none.
  void resolve_peers(const multiaddr& dnsaddr, handler<std::vector<peer_info>> done);
  /// Serves a relay's stream of the stop protocol. `relay_reservations` calls this.
  void accept_circuit(const stream_ptr& stop);
  /// A protected peer is never dropped or refused for `max_connections`. Calls nest.
  void protect(const peer_id& peer);
  void unprotect(const peer_id& peer);
  bool is_protected(const peer_id& peer);
  /// Whether a connected peer is protected, is on the host's own network, or has had a value above `routing`.
  bool is_familiar(const peer_id& peer);
  /// Records that a connected peer has this value now.
  void mark(const peer_id& peer, peer_value value);

  std::vector<peer_status> peers();
  /// Nothing if the peer is not connected.
  std::optional<peer_status> status_of(const peer_id& peer);
  /// The addresses that a peer reported, if it is connected or was within the last 15 minutes.
  peer_info reported_addresses(const peer_id& peer);
  /// Returns the number that `unsubscribe` takes.
  std::size_t subscribe(peer_listener listener);
  void unsubscribe(std::size_t subscription);

  /// Serves a protocol. `stream::peer()` is authenticated, so a handler may use it for access control.
  /// errc::already_exists if the protocol has a handler.
  status add_protocol(const std::string& protocol, stream_handler serve);
  void remove_protocol(const std::string& protocol);
  /// Opens a stream to a connected peer with the first of `protocols` that it supports, or fails with
  /// errc::unsupported. errc::unreachable if the peer is not connected.
  void open_stream(const peer_id& peer, std::vector<std::string> protocols, handler<stream_ptr> done);

  /// Measures one round trip to a connected peer.
  void ping(const peer_id& peer, handler<std::chrono::microseconds> done);

private:
  explicit host(std::unique_ptr<class swarm> core);

  std::unique_ptr<class swarm> swarm_;
};

} // namespace weir::libp2p
