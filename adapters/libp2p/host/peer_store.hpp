#pragma once
// What a host remembers about peers that are not connected: their last addresses, and the addresses that failed.
// Internal, and for the loop thread only.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/libp2p/core/handler.hpp"

#include <map>

namespace weir::libp2p {

class peer_store {
public:
  /// Of each kind of entry: addresses, reports and failures. The oldest entry makes room for a new one.
  static constexpr std::size_t max_peers = 2048;
  static constexpr milliseconds report_lifetime{15 * 60'000};

  peer_store(milliseconds min_backoff, milliseconds max_backoff)
      : min_backoff_{min_backoff}, max_backoff_{max_backoff} {}

  /// Keeps the dialable addresses of a connected peer, and forgets its failures.
  void on_connected(const peer_info& peer, milliseconds now);
  peer_info addresses_of(const peer_id& peer) const;

  /// Keeps all addresses that a peer reported for `report_lifetime`, to answer other peers that look for it.
  void on_disconnected(const peer_info& reported, milliseconds now);
  peer_info recently_reported(const peer_id& peer, milliseconds now) const;

  /// Starts or doubles the back-off of each address. It is kept by address, so that a wrong address from a third party
  /// does not block the right one.
  void on_failed(const peer_info& peer, milliseconds now);
  /// Returns the peer without the addresses that are in back-off.
  peer_info without_failed(const peer_info& peer, milliseconds now) const;
  /// Returns whether the peer may be looked up again, and then starts or doubles the back-off of its lookups.
  bool begin_lookup(const peer_id& peer, milliseconds now);

private:
  struct known_peer {
    milliseconds updated{};
    peer_info info;
  };
  struct failed_address {
    multiaddr address;
    milliseconds backoff{}, until{};
  };
  struct failed_peer {
    milliseconds updated{};
    std::vector<failed_address> addresses; ///< at most `max_candidate_addresses`
    milliseconds lookup_backoff{}, next_lookup{};
  };

  milliseconds min_backoff_, max_backoff_;
  std::map<peer_id, known_peer> known_, reported_;
  std::map<peer_id, failed_peer> failed_;
};

} // namespace weir::libp2p
