#pragma once
// Tests whether a connected peer can be dialed. It uses a second host that has its own identity and no listener, so
// neither the existing connection nor its NAT mapping can make a test succeed. That host starts with the first test.
// Use and destroy the object on the loop thread of the owner.
#include "adapters/libp2p/host/host.hpp"

#include <map>

namespace weir::libp2p {

class dial_back {
public:
  static constexpr std::size_t max_tests = 16;

  struct outcome {
    multiaddr address;         ///< at which the peer answered
    bool is_delivered = false; ///< the peer acknowledged the nonce
  };

  /// `timeout` applies to the dial, and again to the nonce.
  dial_back(host& owner, address_scope scope, milliseconds timeout) : owner_{owner}, scope_{scope}, timeout_{timeout} {}

  /// Dials the peer, sends the nonce of an AutoNAT request if there is one, and disconnects. It uses no relay.
  /// errc::overloaded at `max_tests`, and while the peer is being tested. `done` is dropped with the object.
  void test(peer_info peer, std::optional<std::uint64_t> nonce, handler<outcome> done);

private:
  using running_tests = std::map<peer_id, handler<outcome>>;

  status start_dialer();

  host& owner_;
  address_scope scope_;
  milliseconds timeout_;
  std::shared_ptr<running_tests> running_ = std::make_shared<running_tests>();
  std::unique_ptr<host> dialer_;
};

} // namespace weir::libp2p
