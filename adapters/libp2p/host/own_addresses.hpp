#pragma once
// The addresses of a host itself: those that it listens on, those that peers see, and those that it tells peers.
#include "adapters/libp2p/core/ip_range.hpp"

#include <functional>
#include <map>

namespace weir::libp2p {

/// Whether peers on the internet can dial the host directly.
enum class reachability : std::uint8_t { unknown, reachable, unreachable };

/// Where an address comes from that is not on an interface.
enum class address_source : std::uint8_t {
  mapped,    ///< the NAT router forwards it to a listener
  confirmed, ///< AutoNAT servers have reached the host there
  relay      ///< a relay holds a reservation for the host
};

/// No address in it has /p2p/ID at its end.
struct own_status {
  libp2p::reachability reachability = libp2p::reachability::unknown;
  std::vector<multiaddr> announced; ///< what identify and provider records say
  std::vector<multiaddr> listening; ///< with one address for each interface in place of a wildcard
  std::vector<multiaddr> observed;  ///< where the listeners may be reached, judging by the reports of connected peers
  std::vector<multiaddr> mapped, confirmed;
  std::vector<multiaddr> candidates; ///< for AutoNAT: outside addresses that are announced, or would be if confirmed

  friend bool operator==(const own_status&, const own_status&) = default;
};

struct announce_rules {
  std::vector<multiaddr> replace; ///< in place of the listening, mapped and confirmed addresses
  std::vector<multiaddr> append;
  std::vector<ip_range> exclude;
  address_scope outside = address_scope::public_only; ///< reports of other addresses are ignored
};

/// Computes an `own_status`. Internal, and for the loop thread only.
class own_addresses {
public:
  static constexpr std::size_t max_observed = 8, max_candidates = 16;

  explicit own_addresses(announce_rules rules) : rules_{std::move(rules)} {}

  /// `bound` begins with an IP address, which may be a wildcard.
  void add_listener(const multiaddr& bound) { bound_.push_back(bound); }
  bool has_wildcard() const;
  /// Each address is an IP address alone.
  void set_interfaces(std::vector<multiaddr> addresses) { interfaces_ = std::move(addresses); }
  void set(address_source source, std::vector<multiaddr> addresses) { sources_[source] = std::move(addresses); }
  void set_reachability(reachability found) { reachability_ = found; }

  /// Records that the peer at `remote` sees this host at `observed`. It replaces the peer's earlier report.
  void on_observed(const peer_id& peer, const multiaddr& remote, const multiaddr& observed, bool outbound);
  void on_disconnected(const peer_id& peer);

  own_status current() const;

private:
  struct report {
    ip_range observer;
    std::vector<std::string> keys; ///< of `sightings_`
  };
  struct sighting {
    multiaddr address;
    std::map<ip_range, std::size_t> observers; ///< the number of peers in each range
    bool is_listener = false;                  ///< otherwise it may be the port of one outbound connection
  };

  bool is_excluded(const multiaddr& address) const;
  std::vector<multiaddr> announced() const;
  std::vector<multiaddr> listening() const;
  std::vector<multiaddr> observed() const;
  std::vector<multiaddr> from(address_source source) const;

  announce_rules rules_;
  std::vector<multiaddr> bound_, interfaces_;
  std::map<address_source, std::vector<multiaddr>> sources_;
  std::map<peer_id, report> reports_;
  std::map<std::string, sighting> sightings_;
  reachability reachability_ = reachability::unknown;
};

/// Returns `address` with `first` in place of its first part.
result<multiaddr> with_first_part(const multiaddr& address, const multiaddr& first);

} // namespace weir::libp2p
