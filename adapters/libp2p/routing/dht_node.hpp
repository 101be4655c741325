#pragma once
// The state behind `kademlia`: the routing table, the stored records and the running lookups.
// Internal, and for the loop thread only.
#include "adapters/libp2p/reachability/dial_back.hpp"
#include "adapters/libp2p/routing/dht_message.hpp"
#include "adapters/libp2p/routing/dht_records.hpp"
#include "adapters/libp2p/routing/routing_table.hpp"

#include <set>

namespace weir::libp2p {

class dht_node : public std::enable_shared_from_this<dht_node> {
public:
  /// Sees each response of a lookup. Returning true ends the lookup.
  using response_visitor = std::function<bool(const dht_message&)>;
  struct lookup_options {
    response_visitor visit{};
    /// Whether the caller has something to return. Until then, slow peers get three times as long. Null means yes.
    std::function<bool()> has_result{};
    bool waits_for_all = false; ///< slow peers get their whole timeout
    std::stop_token stop{};
    std::function<void(const peer_id&, const dht_message&)> on_response{}; ///< called before `visit`
  };

  dht_node(host& on, kademlia_options chosen);
  status start();
  /// Ends all operations. Their handlers must not use the node when they receive an error.
  void close();

  /// Sends `query` to ever closer peers until the closest ones have answered, and returns those. It passes over
  /// slow peers once some of the closest have answered.
  void lookup(const dht_message& query, response_visitor visit, handler<std::vector<peer_info>> done);
  void run_lookup(const dht_message& query, lookup_options how, handler<std::vector<peer_info>> done);
  /// Sends `message` to the peers that are closest to its key. Returns how many accepted it.
  void store_at_closest(const dht_message& message, handler<std::size_t> done);
  /// The same, but it shares the lookup with keys that are close to this one.
  void store_in_region(const dht_message& message, handler<std::size_t> done);
  void bootstrap(handler<std::size_t> done);

  /// Drops the addresses that do not belong to this network.
  peer_info filtered(const peer_info& peer) const;
  /// The same for a peer that will be dialed and not stored, which may keep more addresses.
  peer_info candidates_of(const peer_info& peer) const;
  /// The host with its current addresses on this network.
  peer_info own_info() const;
  /// Returns the newest valid value among `held` and those of the closest peers, and corrects these peers.
  void look_up_value(const bytes& key, std::optional<bytes> held, bool needs_peers, handler<bytes> done);
  std::size_t running_lookups() const { return lookups_.size(); }

  /// Whether `value` is valid for the key and should replace `current`. An invalid value is an error.
  result<bool> supersedes(const bytes& key, const bytes& value, const std::optional<bytes>& current) const {
    return libp2p::supersedes(key, value, current, options.clock());
  }

  host& owner;
  const kademlia_options options;
  routing_table table;
  dht_records records;
  kademlia_stats stats; ///< only its mode and its counters are kept up to date
  std::vector<peer_info> bootstrap_peers;

private:
  using responder = std::function<void(const result<std::optional<dht_message>>&)>;
  struct lookup_state;
  struct lookup_failures;
  /// The result of a recent lookup, which serves every key that shares `bits` leading bits with its target.
  struct region {
    sha256_digest target{};
    std::size_t bits = 0;
    std::vector<peer_info> peers{}; ///< empty while the lookup runs
    milliseconds expires{};
    std::vector<std::pair<dht_message, handler<std::size_t>>> waiting{};
  };

  /// Encoded provider records that wait for a stream to one peer.
  using record_batch = std::vector<std::pair<bytes, handler<void>>>;

  /// These three call `done` even after the node has gone.
  void open_stream(const peer_info& peer, handler<stream_ptr> done);
  void request(const peer_info& peer, const dht_message& message, handler<dht_message> done);
  /// Records that are sent while the stream is being opened share it.
  void send_provider_record(const peer_info& peer, const dht_message& message, handler<void> done);
  void advance(const std::shared_ptr<lookup_state>& state);
  void end_lookup(const std::shared_ptr<lookup_state>& state);
  void on_lookup_response(lookup_failures& failures, const peer_id& peer, const result<dht_message>& response);
  void store_at(const std::vector<peer_info>& peers, const dht_message& message, handler<std::size_t> done);
  void on_region_found(const std::shared_ptr<region>& found, const result<std::vector<peer_info>>& closest);
  /// Drops the finished regions that a new peer belongs to.
  void forget_regions_near(const peer_id& peer);
  /// Takes a peer that has failed out of the regions.
  void remove_from_regions(const peer_id& peer);
  void end_isolation();
  void consider(const peer_id& peer);
  void verify(const peer_info& peer);
  /// `address` is where the peer has been reached.
  void add_to_table(peer_info peer, const multiaddr& address);
  void refresh();
  void refresh_buckets(std::size_t from);
  /// Sends a request to the next of `silent_peers_`, and removes it from the table if that fails.
  void check_next_peer();
  status on_own_state();

  status set_serving(bool serving);
  void serve(const stream_ptr& client);
  void answer(const peer_id& sender, const dht_message& query, const responder& respond);
  std::vector<peer_info> closer_peers(const peer_id& sender, const dht_message& query);

  const std::string protocol_;
  const address_scope scope_;
  dial_back dial_back_;
  std::set<peer_id> unreachable_peers_; ///< that failed a dial-back since the last refresh
  std::vector<peer_info> silent_peers_;
  std::vector<multiaddr> known_addresses_; ///< the host's, at the start or at the last `on_moved`
  std::vector<std::shared_ptr<lookup_state>> lookups_;
  loop::timer refresh_timer_;
  std::size_t subscription_ = 0, own_subscription_ = 0;
  std::vector<std::shared_ptr<region>> regions_;
  std::map<peer_id, std::shared_ptr<record_batch>> unsent_records_;
  std::size_t region_bits_ = 0; ///< of the last region, as the estimate for the next
  bool closed_ = false;
  bool is_isolated_ = false; ///< no peer answered the last lookup
};

} // namespace weir::libp2p
