#include "adapters/libp2p/quic/endpoint.hpp"

#include "adapters/libp2p/quic/session.hpp"

#include <algorithm>
#include <array>

namespace weir::libp2p::quic {

namespace {

constexpr std::size_t max_stray_answers_per_second = 100;
constexpr ngtcp2_duration retry_token_lifetime = 30 * NGTCP2_SECONDS;
/// A stateless reset must be shorter than the packet that it answers, or two hosts could reset each other forever.
constexpr std::size_t reset_padding_size = 25, reset_packet_size = reset_padding_size + NGTCP2_STATELESS_RESET_TOKENLEN;
constexpr std::uint8_t long_header_bit = 0x80;

using packet_buffer = std::array<std::uint8_t, NGTCP2_MAX_UDP_PAYLOAD_SIZE>;

void send_if_written(udp_socket& socket, const udp_path& path, const packet_buffer& packet, ngtcp2_ssize size) {
  if (size > 0)
    socket.send(path, {packet.data(), static_cast<std::size_t>(size)});
}

} // namespace

bool is_available() {
  return true;
}

endpoint::endpoint(loop::uv_loop& loop, const identity& self, acceptor accept)
    : loop_{loop}, self_{self}, accept_{std::move(accept)} {}

result<std::unique_ptr<udp_socket>> endpoint::bind(const sockaddr_storage& address, bool accepts) {
  if (!credentials_) {
    WEIR_TRY(reset_secret_, self_.derive_secret("QUIC stateless reset"));
    retry_secret_.resize(32);
    WEIR_CHECK(random_bytes(retry_secret_));
    WEIR_TRY(credentials_, tls_credentials::create(self_));
  }
  return udp_socket::bind(loop_, address,
                          {[this, accepts](udp_socket& socket, const udp_path& path, bytes_view datagram) {
                             on_datagram(socket, path, datagram, accepts);
                           },
                           [this](bytes_view quoted) { on_undeliverable(quoted); }});
}

result<multiaddr> endpoint::listen(const multiaddr& address) {
  const auto local = endpoint_of(address);
  if (!local || transport_of(address) != transport_kind::quic)
    return fail(errc::unsupported, "The address must have the form /ip4/IP/udp/PORT/quic-v1.", address.text());
  WEIR_TRY(auto socket, bind(*local, true));
  return address_at(listeners_.emplace_back(std::move(socket))->bound(), transport_kind::quic);
}

result<udp_socket*> endpoint::socket_for(const sockaddr_storage& remote) {
  WEIR_TRY(const auto source, source_for(remote));
  for (const auto* sockets : {&listeners_, &dial_sockets_})
    for (const auto& socket : *sockets)
      if (same_ip(socket->bound(), source)
          || (socket->bound().ss_family == source.ss_family && is_wildcard(socket->bound())))
        return socket.get();
  sockaddr_storage any{};
  any.ss_family = remote.ss_family;
  WEIR_TRY(auto created, bind(any, false));
  return dial_sockets_.emplace_back(std::move(created)).get();
}

std::unique_ptr<transport_session> endpoint::make_dialer(connection& link, bool is_hole_punch) {
  return std::make_unique<session>(*this, link, is_hole_punch);
}

void endpoint::send_probe(const multiaddr& address) {
  const auto remote = endpoint_of(address);
  std::array<std::uint8_t, 64> payload{};
  if (!remote || !random_bytes(payload))
    return;
  if (const auto socket = socket_for(*remote))
    (*socket)->send({(*socket)->bound(), *remote}, payload);
}

void endpoint::close() {
  listeners_.clear();
  dial_sockets_.clear();
}

void endpoint::on_datagram(udp_socket& socket, const udp_path& path, bytes_view datagram, bool accepts) {
  ngtcp2_version_cid header{};
  const int code = ngtcp2_pkt_decode_version_cid(&header, datagram.data(), datagram.size(), connection_id_size);
  if (code != 0 && code != NGTCP2_ERR_VERSION_NEGOTIATION)
    return;
  const bytes_view id{header.dcid, header.dcidlen};
  if (const auto known = by_id_.find(std::string{as_text(id)}); known != by_id_.end())
    return known->second->receive(socket, path, datagram);
  if ((datagram.front() & long_header_bit) == 0)
    return on_stray_packet(socket, path, datagram, id);
  if (!accepts || header.version == 0 || datagram.size() < NGTCP2_MAX_UDP_PAYLOAD_SIZE)
    return;
  if (header.version == NGTCP2_PROTO_VER_V1)
    return on_first_packet(socket, path, datagram);
  const std::uint32_t version = NGTCP2_PROTO_VER_V1;
  packet_buffer packet{};
  if (may_answer_stray())
    send_if_written(socket, path, packet,
                    ngtcp2_pkt_write_version_negotiation(packet.data(), packet.size(), 0, header.scid, header.scidlen,
                                                         header.dcid, header.dcidlen, &version, 1));
}

/// Every client must first return a Retry token. A forged source address therefore costs no memory and takes no place
/// in the connection limits.
void endpoint::on_first_packet(udp_socket& socket, const udp_path& path, bytes_view datagram) {
  ngtcp2_pkt_hd header{};
  if (ngtcp2_accept(&header, datagram.data(), datagram.size()) != 0)
    return;
  const auto* remote = reinterpret_cast<const sockaddr*>(&path.remote);
  packet_buffer packet{};
  if (header.tokenlen == 0 || header.token[0] != NGTCP2_CRYPTO_TOKEN_MAGIC_RETRY2) {
    const auto next_id = random_connection_id();
    std::array<std::uint8_t, NGTCP2_CRYPTO_MAX_RETRY_TOKENLEN2> token{};
    const auto size = !next_id ? -1
                               : ngtcp2_crypto_generate_retry_token2(
                                   token.data(), retry_secret_.data(), retry_secret_.size(), header.version, remote,
                                   size_of(path.remote), &*next_id, &header.dcid, timestamp());
    if (size > 0)
      send_if_written(socket, path, packet,
                      ngtcp2_crypto_write_retry(packet.data(), packet.size(), header.version, &header.scid, &*next_id,
                                                &header.dcid, token.data(), static_cast<std::size_t>(size)));
    return;
  }
  const auto refuse = [&](std::uint64_t reason) {
    send_if_written(socket, path, packet,
                    ngtcp2_crypto_write_connection_close(packet.data(), packet.size(), header.version, &header.scid,
                                                         &header.dcid, reason, nullptr, 0));
  };
  ngtcp2_cid original_id{};
  if (ngtcp2_crypto_verify_retry_token2(&original_id, header.token, header.tokenlen, retry_secret_.data(),
                                        retry_secret_.size(), header.version, remote, size_of(path.remote),
                                        &header.dcid, retry_token_lifetime, timestamp())
      != 0)
    return refuse(NGTCP2_INVALID_TOKEN);
  const auto address = address_at(path.remote, transport_kind::quic);
  const auto link = address ? accept_(*address) : nullptr;
  if (!link)
    return refuse(NGTCP2_CONNECTION_REFUSED);
  link->accept_over(
      std::make_unique<session>(*this, *link, session::first_packet{&socket, path, datagram, header, original_id}));
}

/// The packet is either a peer's stateless reset, or part of a connection that this host no longer knows.
void endpoint::on_stray_packet(udp_socket& socket, const udp_path& path, bytes_view datagram, bytes_view id) {
  if (datagram.size() <= NGTCP2_STATELESS_RESET_TOKENLEN)
    return;
  const std::string tail{as_text(datagram.last(NGTCP2_STATELESS_RESET_TOKENLEN))};
  if (const auto known = by_reset_token_.find(tail); known != by_reset_token_.end())
    return known->second->receive(socket, path, datagram);
  if (datagram.size() <= NGTCP2_MIN_STATELESS_RESET_RANDLEN + NGTCP2_STATELESS_RESET_TOKENLEN || !may_answer_stray())
    return;
  ngtcp2_cid lost{};
  ngtcp2_cid_init(&lost, id.data(), id.size());
  std::array<std::uint8_t, NGTCP2_STATELESS_RESET_TOKENLEN> token{};
  std::array<std::uint8_t, reset_padding_size> padding{};
  packet_buffer packet{};
  if (random_bytes(padding)
      && ngtcp2_crypto_generate_stateless_reset_token(token.data(), reset_secret_.data(), reset_secret_.size(), &lost)
             == 0)
    send_if_written(socket, path, packet,
                    ngtcp2_pkt_write_stateless_reset(packet.data(), std::min(reset_packet_size, datagram.size() - 1),
                                                     token.data(), padding.data(), padding.size()));
}

/// Only a quote with the random source id of a pending dial counts, which a host off the path cannot forge.
void endpoint::on_undeliverable(bytes_view quoted) {
  ngtcp2_version_cid header{};
  if (quoted.empty() || ngtcp2_pkt_decode_version_cid(&header, quoted.data(), quoted.size(), connection_id_size) != 0)
    return;
  if (const auto known = by_id_.find(std::string{as_text({header.scid, header.scidlen})}); known != by_id_.end())
    known->second->on_undeliverable();
}

bool endpoint::may_answer_stray() {
  if (loop_.now() - stray_period_ >= std::chrono::seconds{1}) {
    stray_period_ = loop_.now();
    stray_answers_ = 0;
  }
  return ++stray_answers_ <= max_stray_answers_per_second;
}

} // namespace weir::libp2p::quic
