#pragma once
// One TCP connection, upgraded in three steps: select a security protocol, run its handshake, select yamux.
// Loop thread only.
#include "adapters/libp2p/transport/multistream.hpp"
#include "adapters/libp2p/transport/socket.hpp"
#include "adapters/libp2p/transport/tls.hpp"
#include "adapters/libp2p/transport/yamux.hpp"

namespace weir::libp2p {

class connection;

/// The host, as its connections see it. It outlives every open connection.
class connection_owner {
public:
  struct settings {
    identity self;
    tls_context tls;
    std::vector<std::string> security;
    std::size_t max_streams;
    milliseconds handshake_timeout, stall_timeout, keepalive_interval;
  };

  virtual ~connection_owner() = default;
  /// Decides on an authenticated peer. Returns the budget for its streams, or the reason to refuse it.
  virtual result<std::shared_ptr<memory_budget>> admit(connection& upgraded) = 0;
  /// The connection can open streams.
  virtual void on_ready(connection& ready) = 0;
  virtual void on_stream(const std::shared_ptr<yamux::muxed_stream>& opened) = 0;
  /// Called once for every connection, upgraded or not.
  virtual void on_closed(connection& closed, const error& reason) = 0;
};

class connection : public std::enable_shared_from_this<connection> {
public:
  connection(loop::uv_loop& loop, connection_owner& owner, const connection_owner::settings& settings,
             multiaddr remote);

  /// Either of these starts the upgrade. They may call `on_closed` before they return.
  void dial(const peer_id& expected);
  void accept(std::unique_ptr<tcp_socket> socket);
  void close(const error& reason);
  /// Gives the TCP connect a timeout of its own, before that of the handshake. Call it before `dial`.
  void set_connect_timeout(milliseconds timeout) { connect_timeout_ = timeout; }

  /// The dialed peer or, after the handshake, the authenticated one.
  const peer_id& peer() const { return peer_; }
  const multiaddr& remote_address() const { return remote_; }
  bool outbound() const { return outbound_; }
  const std::string& security() const { return security_; }
  /// Null until the connection is ready.
  yamux::session* muxer() const { return muxer_.get(); }
  std::uint64_t bytes_received() const { return received_; }
  std::uint64_t bytes_sent() const { return sent_; }

private:
  void start_deadline();
  status begin_upgrade();
  negotiation negotiate(const std::vector<std::string>& protocols) const;
  status on_wire(bytes_view in);
  status on_plaintext(bytes_view in);
  status start_muxer();
  void keep_alive();
  void flush_later();
  status flush();
  status transmit(bytes_view wire);
  void check(const status& outcome);

  loop::uv_loop& loop_;
  connection_owner& owner_;
  const connection_owner::settings& settings_;
  multiaddr remote_;
  peer_id peer_;
  bool outbound_ = false, closed_ = false, flush_pending_ = false;
  unsigned silent_intervals_ = 0;
  std::uint64_t received_ = 0, sent_ = 0;
  std::optional<milliseconds> connect_timeout_;
  std::string security_;
  std::unique_ptr<tcp_socket> socket_;
  std::optional<loop::timer> timer_;
  std::optional<negotiation> negotiation_;
  std::unique_ptr<secure_channel> channel_;
  std::unique_ptr<yamux::session> muxer_;
  bytes replies_; ///< wire bytes that the current read has caused
};

} // namespace weir::libp2p
