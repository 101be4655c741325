#pragma once
// Keeps a host that cannot be dialed reachable through relays. While its reachability is `unreachable`, it holds
// reservations at connected peers that offer circuit relay v2, announces their circuit addresses, and accepts circuits
// from them. Any thread may create and destroy it.
#include "adapters/libp2p/host/host.hpp"

namespace weir::libp2p {

struct reservation_options {
  std::size_t relays = 2;
  /// The addresses of a relay that are worth announcing.
  address_scope scope = address_scope::public_only;
  milliseconds timeout{10'000};
  /// A reservation is renewed after half of its remaining time, within these bounds.
  milliseconds min_renewal{30'000}, max_renewal{1'800'000};
  /// How long a relay that has refused is not asked again.
  milliseconds retry_after{600'000};
};

class relay_reservations {
public:
  static constexpr std::size_t max_addresses_per_relay = 4, max_remembered_refusals = 1024;

  /// errc::already_exists if the host serves the stop protocol already.
  static result<std::unique_ptr<relay_reservations>> start(host& owner, reservation_options options = {});
  relay_reservations(const relay_reservations&) = delete;
  relay_reservations& operator=(const relay_reservations&) = delete;
  ~relay_reservations();

private:
  explicit relay_reservations(host& owner) : host_{owner} {}

  struct state;
  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
