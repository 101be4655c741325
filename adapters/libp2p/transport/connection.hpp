#pragma once
// One connection to a peer. Its `transport_session` authenticates the peer and carries the streams. Loop thread only.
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
  /// The peer has opened a stream. The default passes those of yamux to `on_stream`, and resets the others.
  virtual void on_peer_stream(connection& link, const std::shared_ptr<transport_stream>& opened);
  /// The default resets the stream.
  virtual void on_stream(const std::shared_ptr<yamux::muxed_stream>& opened);
  /// Called once for every connection, upgraded or not.
  virtual void on_closed(connection& closed, const error& reason) = 0;
};

/// The part of a connection that depends on its transport. It reports to the connection that owns it.
class transport_session {
public:
  virtual ~transport_session() = default;

  virtual status start() = 0;
  /// Fails all streams and releases the sockets and timers. It may be called from any of the session's reports.
  virtual void close(const error& reason) = 0;

  // These need a connection that is ready.
  virtual result<std::shared_ptr<transport_stream>> open_stream() = 0;
  virtual std::size_t stream_count() const = 0;
  virtual milliseconds last_used() const = 0;
  virtual yamux::session* muxer() const { return nullptr; }
};

class connection : public std::enable_shared_from_this<connection> {
public:
  connection(loop::uv_loop& loop, connection_owner& owner, const connection_owner::settings& settings,
             multiaddr remote);

  /// One of these starts the connection. They may call `on_closed` before they return.
  void dial_over(std::unique_ptr<transport_session> session, const peer_id& expected);
  void accept_over(std::unique_ptr<transport_session> session);
  /// The same for plain TCP.
  void dial(const peer_id& expected);
  void accept(std::unique_ptr<tcp_socket> socket);
  /// The object lives until the loop's next turn, so a caller further up the stack may still use it.
  void close(const error& reason);
  /// Gives the peer's first answer a timeout of its own, before that of the handshake. Call it before dialing.
  void set_connect_timeout(milliseconds timeout) { connect_timeout_ = timeout; }

  /// The dialed peer or, after the handshake, the authenticated one.
  const peer_id& peer() const { return peer_; }
  const multiaddr& remote_address() const { return remote_; }
  bool outbound() const { return outbound_; }
  const std::string& security() const { return security_; }
  std::uint64_t bytes_received() const { return received_; }
  std::uint64_t bytes_sent() const { return sent_; }
  /// Whether the owner has admitted the peer. The next three methods need that.
  bool ready() const { return ready_; }
  /// errc::overloaded at the stream limit.
  result<std::shared_ptr<transport_stream>> open_stream() { return session_->open_stream(); }
  std::size_t stream_count() const { return session_->stream_count(); }
  /// The loop time at which a stream last opened, sent or received data.
  milliseconds last_used() const { return session_->last_used(); }
  /// Null until the connection is ready, and for QUIC.
  yamux::session* muxer() const { return session_ ? session_->muxer() : nullptr; }

  // For the session. It reports in this order.
  loop::uv_loop& event_loop() const { return loop_; }
  const connection_owner::settings& settings() const { return settings_; }
  /// The dialed address has answered.
  void on_reached();
  result<std::shared_ptr<memory_budget>> on_authenticated(const peer_id& peer, std::string security);
  void on_ready() { owner_.on_ready(*this); }
  void on_stream(const std::shared_ptr<transport_stream>& opened) { owner_.on_peer_stream(*this, opened); }
  void count_received(std::size_t size) { received_ += size; }
  void count_sent(std::size_t size) { sent_ += size; }

private:
  void start(std::unique_ptr<transport_session> session);
  void start_deadline();

  loop::uv_loop& loop_;
  connection_owner& owner_;
  const connection_owner::settings& settings_;
  multiaddr remote_;
  peer_id peer_;
  bool outbound_ = false, ready_ = false, closed_ = false;
  std::uint64_t received_ = 0, sent_ = 0;
  std::optional<milliseconds> connect_timeout_;
  std::string security_;
  std::optional<loop::timer> deadline_;
  std::unique_ptr<transport_session> session_;
};

} // namespace weir::libp2p
