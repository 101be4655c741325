#pragma once
// The state behind `host`: its listeners, dials, connections and peers. Internal, and for the loop thread only.
#include "adapters/libp2p/core/worker_pool.hpp"
#include "adapters/libp2p/host/host.hpp"
#include "adapters/libp2p/host/identify.hpp"
#include "adapters/libp2p/host/interface_watcher.hpp"
#include "adapters/libp2p/host/peer_store.hpp"
#include "adapters/libp2p/host/relayed_connections.hpp"
#include "adapters/libp2p/quic/endpoint.hpp"

#include <map>
#include <set>

namespace weir::libp2p {

class swarm final : public connection_owner {
public:
  swarm(host_options chosen, settings transport);

  status listen();
  void close();

  void connect(const peer_info& peer, address_scope scope, handler<void> done);
  void dial_with(const peer_info& peer, const dial_options& how, handler<void> done);
  void set_peer_finder(peer_finder finder);
  void set_address_finder(address_finder finder);
  bool is_familiar(const peer_id& peer) const;
  void mark(const peer_id& peer, peer_value value);
  void disconnect(const peer_id& peer);
  void resolve_peers(const multiaddr& dnsaddr, handler<std::vector<peer_info>> done);
  void accept_circuit(const stream_ptr& stop) { relayed_.accept(stop); }
  void open_stream(const peer_id& peer, std::vector<std::string> protocols, handler<stream_ptr> done);
  std::optional<peer_status> status_of(const peer_id& peer) const;
  std::vector<peer_status> statuses() const;
  /// Tells the connected peers that the protocols or the addresses have changed.
  void push_identify();
  const own_status& own_state() const { return own_state_; }
  /// Applies `change`, and then tells the peers and the watchers what it has changed.
  void change_own_addresses(const std::function<void(own_addresses&)>& change);
  peer_info reported_addresses(const peer_id& peer) const;

  /// Calls `done` in a later turn of the loop.
  template <class T>
  void complete(handler<T> done, result<T> outcome) {
    loop.wake([done = std::move(done), outcome = std::move(outcome)] { done(outcome); });
  }

  const host_options options;
  const settings transport;
  loop::uv_loop loop{"libp2p"};
  peer_info own; ///< constant after `listen`
  std::map<std::string, host::stream_handler> handlers;
  std::map<std::size_t, host::peer_listener> subscribers;
  std::map<std::size_t, std::function<void()>> own_state_watchers;
  std::size_t next_subscription = 1;
  std::multiset<peer_id> protected_peers;

private:
  friend class relayed_connections;

  struct tcp_listener {
    multiaddr bound; ///< of TCP or of WebSocket
    std::unique_ptr<tcp_socket> socket;
  };
  struct peer_state {
    std::vector<connection*> connections; ///< oldest first
    std::shared_ptr<memory_budget> budget;
    identify_message identified_as;
    bool identified = false;
    std::vector<handler<void>> waiting; ///< for identify
    bool is_routing = false, is_requested = false;
    std::optional<milliseconds> last_transfer;
  };
  struct dial_state {
    explicit dial_state(loop::uv_loop& loop) : deadline{loop}, stagger{loop}, lookup_delay{loop} {}
    std::vector<handler<void>> waiting;
    peer_info candidates;
    std::size_t tried = 0, resolving = 0;
    std::set<connection*> attempts;
    std::vector<std::pair<peer_info, address_scope>> relays; ///< tried one at a time
    std::size_t relays_tried = 0;
    connection* relayed = nullptr; ///< the one among the attempts that leads through a relay
    std::optional<error> failure;
    peer_value value = peer_value::none; ///< the highest among the callers
    bool background = true;              ///< for all callers
    loop::timer deadline, stagger, lookup_delay;
  };
  /// A caller whose peer is looked up.
  struct address_search {
    peer_info tried;
    dial_options how;
    handler<void> done;
    std::optional<error> failure{}; ///< of the first dial
    unsigned lookups = 0;
  };

  result<std::shared_ptr<memory_budget>> admit(connection& upgraded) override;
  void on_ready(connection& ready) override;
  void on_peer_stream(connection& link, const std::shared_ptr<transport_stream>& opened) override;
  void on_closed(connection& closed, const error& reason) override;

  std::shared_ptr<connection> add_connection(const multiaddr& remote);
  result<multiaddr> listen_on(const multiaddr& address);
  void accept(std::unique_ptr<tcp_socket> socket, transport_kind kind);
  void start_attempt(connection& attempt, const peer_id& peer, circuit::direct_dial how);
  /// Starts an attempt of a hole punch, which belongs to no dial. Returns null if it only sent a datagram.
  std::shared_ptr<connection> dial_direct(const peer_id& peer, const multiaddr& address, circuit::direct_dial how);
  /// Whether the limits allow another inbound connection from this address.
  bool may_accept(const multiaddr& remote) const;
  status check_peer(const peer_id& peer) const;
  /// Closes the connection that a new one of this value may replace. Returns whether there was one.
  bool make_room(peer_value newcomer);
  peer_value value_of(const connection& link) const;
  void open_on(connection& link, std::vector<std::string> protocols, handler<stream_ptr> done);
  void emit(peer_event event, const peer_id& peer);

  void dial_addresses(const peer_info& peer, const dial_options& how, handler<void> done);
  void dial_in_background(const peer_info& peer, const dial_options& how, handler<void> done);
  /// Whether a dial that ended so may succeed at another address.
  static bool is_address_failure(const status& outcome);
  /// Dials the given and the remembered addresses, and then those of the finder. `how` has no `find_addresses`.
  void dial_or_find(const peer_info& peer, const dial_options& how, handler<void> done);
  /// Whether a peer whose given addresses fail may be looked up now. Starts its back-off if so.
  bool admit_lookup(const peer_id& peer);
  void find_and_dial(address_search search);
  void dial_found(address_search search, const std::vector<multiaddr>& addresses);
  void add_candidates(dial_state& dial, const std::vector<multiaddr>& addresses, const dial_options& how);
  void add_relay(dial_state& dial, const multiaddr& address, const dial_options& how);
  void resolve(const std::shared_ptr<dial_state>& dial, const peer_info& names, const dial_options& how);
  void dial_next(const peer_id& peer);
  void dial_next_relay(const peer_id& peer, dial_state& dial);
  void on_attempt_closed(connection& closed, const error& reason);
  /// Removes the dial and returns the handlers that waited for it.
  std::vector<handler<void>> end_dial(const peer_id& peer, bool close_attempts);
  void fail_dial(const peer_id& peer, const error& reason);

  /// The number of connections that `high_water` or `low_water` stands for.
  std::size_t water_mark(std::size_t configured, std::size_t max) const;
  /// At the high-water mark, closes idle connections now and after each `idle_after`, down to the low-water mark.
  void start_trimming();
  void trim();

  /// Sets `own` once the listeners are bound, and starts to follow the interfaces.
  status read_own_addresses();
  /// Called before the state of a peer without connections is erased.
  void on_peer_gone(const peer_id& peer);

  void serve_identify();
  void send_identify(const stream_ptr& out);
  void request_identify(connection& link);
  void on_identified(const peer_id& peer, const result<identify_message>& message);

  std::shared_ptr<memory_budget> budget_;
  std::vector<tcp_listener> listeners_;
  quic::endpoint quic_{loop, transport.self, [this](const multiaddr& remote) {
                         return may_accept(remote) ? add_connection(remote) : nullptr;
                       }};
  relayed_connections relayed_{*this};
  std::map<connection*, std::shared_ptr<connection>> connections_;
  std::map<peer_id, peer_state> peers_;
  std::map<peer_id, std::shared_ptr<dial_state>> dials_;
  peer_store store_{options.limits.min_dial_backoff, options.limits.max_dial_backoff};
  own_addresses own_addresses_{{options.announce, options.append_announce, options.no_announce, options.outside}};
  own_status own_state_;
  std::optional<interface_watcher> interface_watcher_;
  std::optional<loop::timer> trim_timer_;
  address_finder finder_;
  /// The callers that wait for the finder.
  std::map<peer_id, std::vector<address_search>> searches_;
  /// The callers of `resolve_peers`, by the number of their lookup.
  std::map<std::size_t, handler<std::vector<peer_info>>> peer_lists_;
  std::size_t next_peer_list_ = 0;
  std::optional<worker_pool> resolvers_;
  std::size_t ready_connections_ = 0, lookups_ = 0;
  bool closed_ = false, push_pending_ = false;
};

} // namespace weir::libp2p
