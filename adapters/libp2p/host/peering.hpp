#pragma once
// Keeps chosen peers connected: it protects them from eviction and redials with exponential back-off.
// The threading rules are those of `host`. The caller stores the list and adds its entries again after a restart.
#include "adapters/libp2p/host/host.hpp"

namespace weir::libp2p {

struct peering_options {
  /// Each delay is random between half of the current back-off and all of it.
  milliseconds initial_backoff{1'000}, max_backoff{600'000};
};

struct peering_status {
  peer_info info;
  bool connected = false;
  std::size_t failures = 0; ///< dials since the last connection
  std::optional<error> last_error;
};

class peering {
public:
  /// Starts in the running state.
  explicit peering(host& owner, const peering_options& options = {});
  peering(const peering&) = delete;
  peering& operator=(const peering&) = delete;
  ~peering();

  /// Adds a peer or replaces its addresses, and dials it at once. The host's peer finder is asked for a peer that has
  /// no addresses, or whose addresses keep failing.
  void add(const peer_info& peer);
  /// Returns whether the peer was listed. Its connection stays open.
  bool remove(const peer_id& peer);
  std::vector<peering_status> list();
  /// While stopped, the list is kept and no peer is dialed.
  void set_running(bool running);

private:
  struct state;
  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
