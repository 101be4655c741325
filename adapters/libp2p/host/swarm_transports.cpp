// The choice of a transport for each address that a swarm listens on or dials.
#include "adapters/libp2p/host/swarm.hpp"
#include "adapters/libp2p/transport/upgraded_session.hpp"
#include "adapters/libp2p/transport/websocket_pipe.hpp"

namespace weir::libp2p {

result<multiaddr> swarm::listen_on(const multiaddr& address) {
  const auto kind = transport_of(address);
  const auto local = endpoint_of(address);
  if (!local)
    return fail(errc::unsupported,
                "A listen address must be /ip4/IP or /ip6/IP, followed by /tcp/PORT, /tcp/PORT/ws or "
                "/udp/PORT/quic-v1.",
                address.text());
  if (kind == transport_kind::quic)
    return quic_.listen(address);
  auto socket = std::make_unique<tcp_socket>(loop);
  WEIR_TRY(const auto plain, address_at(*local, transport_kind::tcp));
  WEIR_TRY(const auto bound, socket->listen(plain, [this, kind](auto opened) { accept(std::move(opened), kind); }));
  WEIR_TRY(auto named, address_at(*endpoint_of(bound), kind));
  listeners_.push_back({named, std::move(socket)});
  return named;
}

void swarm::accept(std::unique_ptr<tcp_socket> socket, transport_kind kind) {
  auto remote = socket->remote_address();
  if (remote && kind == transport_kind::websocket)
    remote = address_at(*endpoint_of(*remote), kind);
  if (!remote || !may_accept(*remote))
    return;
  const auto link = add_connection(*remote);
  if (kind == transport_kind::tcp)
    link->accept(std::move(socket));
  else
    link->accept_over(std::make_unique<upgraded_session>(*link, make_websocket_pipe(std::move(socket), false), false));
}

void swarm::start_attempt(connection& attempt, const peer_id& peer, circuit::direct_dial how) {
  const auto& remote = attempt.remote_address();
  const bool is_punch = how != circuit::direct_dial::ordinary;
  if (transport_of(remote) == transport_kind::quic)
    return attempt.dial_over(quic_.make_dialer(attempt, is_punch), peer);
  auto socket = std::make_unique<tcp_socket>(loop);
  // The NAT's mapping that the peer was told is that of the listen port. Without it the dial may still succeed.
  for (const auto& [bound, listening] : listeners_)
    if (is_punch && transport_of(bound) == transport_kind::tcp && bound.parts()[0].code == remote.parts()[0].code
        && socket->share_port_of(*listening))
      break;
  std::unique_ptr<byte_pipe> pipe;
  if (transport_of(remote) == transport_kind::websocket)
    pipe = make_websocket_pipe(std::move(socket), true);
  else
    pipe = std::move(socket);
  attempt.dial_over(
      std::make_unique<upgraded_session>(attempt, std::move(pipe), how != circuit::direct_dial::punch_as_server), peer);
}

std::shared_ptr<connection> swarm::dial_direct(const peer_id& peer, const multiaddr& address,
                                               circuit::direct_dial how) {
  if (how == circuit::direct_dial::punch_as_server && transport_of(address) == transport_kind::quic) {
    quic_.send_probe(address);
    return nullptr;
  }
  // An attempt outlives its relayed connection, so the limit on those does not bound the attempts.
  std::size_t pending = 0;
  for (const auto& [link, owned] : connections_) {
    const auto dial = dials_.find(link->peer());
    if (!link->outbound() || link->ready() || (dial != dials_.end() && dial->second->attempts.contains(link)))
      continue;
    if (++pending >= options.limits.max_dials || (link->peer() == peer && link->remote_address() == address))
      return nullptr;
  }
  auto attempt = add_connection(address);
  // It ends before the next round, which needs the same pair of ports.
  attempt->set_connect_timeout(options.limits.hole_punch_interval * 9 / 10);
  start_attempt(*attempt, peer, how);
  return attempt;
}

} // namespace weir::libp2p
