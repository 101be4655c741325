#pragma once
// One QUIC connection, on ngtcp2. Internal to the library, and for the loop thread only.
//
// ngtcp2 must not be entered again from its callbacks. They therefore only record what has happened, and the owner and
// the readers of streams are called after ngtcp2 has returned.
#include "adapters/libp2p/quic/endpoint.hpp"
#include "adapters/libp2p/quic/quic_stream.hpp"
#include "adapters/libp2p/quic/tls_handshake.hpp"

#include <set>

namespace weir::libp2p::quic {

ngtcp2_tstamp timestamp();
result<ngtcp2_cid> random_connection_id();

class session final : public transport_session {
public:
  /// A client's Initial packet with a valid Retry token. It must stay valid until `start` has returned.
  struct first_packet {
    udp_socket* socket;
    udp_path path;
    bytes_view datagram;
    ngtcp2_pkt_hd header;
    ngtcp2_cid original_id;
  };

  /// The client's end.
  session(endpoint& owner, connection& link, bool is_hole_punch);
  /// The server's end.
  session(endpoint& owner, connection& link, const first_packet& first);
  ~session() override;

  status start() override;
  void close(const error& reason) override;
  result<std::shared_ptr<transport_stream>> open_stream() override;
  std::size_t stream_count() const override;
  milliseconds last_used() const override { return last_used_; }

  void receive(const udp_socket& socket, const udp_path& path, bytes_view datagram);
  void on_undeliverable();

private:
  friend class quic_stream;
  using stream_handle = std::shared_ptr<quic_stream>;

  // session_setup.cpp
  status create_connection();
  static ngtcp2_callbacks callbacks();
  status on_handshake_completed();
  int on_stream_opened(std::int64_t id);
  void on_stream_data(std::int64_t id, bytes_view data, bool is_last);
  void on_stream_closed(std::int64_t id);
  int issue_id(ngtcp2_cid& id, std::uint8_t* reset_token);
  void add_id(const ngtcp2_cid& id);
  void remove_id(const ngtcp2_cid& id);
  void track_reset_token(const std::uint8_t* token, bool is_active);

  stream_handle find(std::int64_t id) const;
  void dispatch();
  void schedule(quic_stream& ready);
  void flush_later();
  void flush();
  /// Writes one packet with data of the next stream in turn. Returns its size, 0 or an error code of ngtcp2.
  ngtcp2_ssize write_packet(std::span<std::uint8_t> out, ngtcp2_path& path, ngtcp2_tstamp now);
  void send(const ngtcp2_path& path, bytes_view packets, std::size_t segment_size);
  /// Closes the connection for an error code of ngtcp2.
  void fail_with(int code);
  void send_close();

  endpoint& endpoint_; ///< valid until the session is closed
  connection& link_;
  loop::uv_loop& loop_;
  std::optional<first_packet> first_;
  udp_socket* socket_ = nullptr;
  tls_handshake tls_;
  ngtcp2_conn* quic_ = nullptr;
  std::optional<loop::timer> timer_;
  std::set<std::string> ids_, reset_tokens_; ///< this session's keys in the endpoint's tables
  ngtcp2_ccerr close_reason_{};
  std::optional<error> refusal_;
  std::shared_ptr<memory_budget> budget_; ///< set once the peer is admitted

  std::unordered_map<std::int64_t, stream_handle> streams_; ///< those that ngtcp2 knows
  std::deque<std::int64_t> ready_;
  std::vector<stream_handle> opened_, touched_; ///< for `dispatch`
  std::size_t outbound_streams_ = 0, window_growth_ = 0;
  milliseconds last_used_ = loop_.now();
  bool ignores_icmp_ = false, is_announced_ = false, reading_ = false, flush_pending_ = false, closed_ = false;
};

} // namespace weir::libp2p::quic
