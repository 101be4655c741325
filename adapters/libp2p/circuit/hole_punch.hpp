#pragma once
// Turns one relayed connection into a direct one (https://github.com/libp2p/specs/blob/master/relay/DCUtR.md).
//
// The peer that was dialed through the relay is the initiator. It first dials the other's addresses. If that fails, the
// two exchange their outside addresses, measure the round trip, and send to each other at the same moment, so that
// each NAT takes the other's packets for answers. Loop thread only. Destroy the object to stop it.
#include "adapters/libp2p/circuit/messages.hpp"
#include "adapters/libp2p/transport/stream.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p::circuit {

enum class direct_dial : std::uint8_t {
  ordinary,
  punch_as_client, ///< from the listen port
  punch_as_server  ///< TCP from the listen port, as the server of the handshakes; for QUIC, one datagram of noise
};

class hole_punch : public std::enable_shared_from_this<hole_punch> {
public:
  static constexpr std::size_t max_rounds = 3, max_addresses = 8;

  struct options {
    address_scope scope;   ///< of the addresses that the peer may make this host dial
    milliseconds interval; ///< between the first dial and the rounds
    milliseconds timeout;  ///< for each message
    std::function<std::vector<multiaddr>()> own_addresses;
    /// Opens a DCUtR stream on the relayed connection.
    std::function<void(handler<stream_ptr>)> open_stream;
    /// Does nothing while an earlier attempt at the address is pending.
    std::function<void(const multiaddr&, direct_dial)> dial;
    /// Called when nothing is left to try.
    std::function<void(const error&)> on_failed;
  };

  hole_punch(loop::uv_loop& loop, options chosen);

  /// `addresses` are those that the peer announces.
  void initiate(const std::vector<multiaddr>& addresses);
  /// Serves a DCUtR stream that the initiator has opened.
  void respond(const stream_ptr& in);

private:
  using step = std::function<void(hole_punch&, const punch_message&)>;

  void start_round();
  void exchange(const stream_ptr& out);
  void punch(const std::vector<multiaddr>& addresses);
  void dial_repeatedly(const std::vector<multiaddr>& addresses, direct_dial how);
  void expect(const stream_ptr& in, bool is_sync, step next);
  std::vector<multiaddr> usable(const std::vector<multiaddr>& addresses, bool for_punching) const;
  void give_up(const error& reason);

  options options_;
  loop::timer timer_, probe_timer_;
  std::size_t rounds_ = 0, repeats_ = 0;
};

} // namespace weir::libp2p::circuit
