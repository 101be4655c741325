#pragma once
// Keeps a host from staying alone. It dials the bootstrap peers at the start, and again while the host has few peers.
// If none of them answers, it dials the DHT servers that the host was connected to earlier.
// The threading rules are those of `host`.
#include "adapters/libp2p/host/host.hpp"

namespace weir::libp2p {

struct bootstrap_options {
  static constexpr std::size_t max_saved_peers = 20;

  std::vector<peer_info> peers;
  std::vector<peer_info> saved_peers{}; ///< what `save` last received
  /// Stores the peers for the next start. It may block, and runs on a worker or in the destructor.
  std::function<void(const std::vector<peer_info>&)> save{};
  /// Called on the loop thread for each bootstrap peer that fails its first dial. A list has an empty id.
  std::function<void(const peer_id&, const error&)> on_failure{};
  std::size_t min_peers = 4; ///< protected peers do not count
  /// After a round without a connection the delay starts at `first_retry` and doubles up to `interval`.
  milliseconds first_retry{2'000}, interval{30'000};
  /// Each /dnsaddr/HOST here stands for all the peers that it lists. It is looked up in every round.
  std::vector<multiaddr> peer_lists{};
};

class bootstrapper {
public:
  bootstrapper(host& owner, bootstrap_options options);
  bootstrapper(const bootstrapper&) = delete;
  bootstrapper& operator=(const bootstrapper&) = delete;
  ~bootstrapper();

private:
  struct state;

  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
