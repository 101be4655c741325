#pragma once
// The yamux stream multiplexer (https://github.com/libp2p/specs/tree/master/yamux), without I/O. Loop thread only.
#include "adapters/libp2p/transport/transport_stream.hpp"

#include <deque>
#include <unordered_map>

namespace weir::libp2p::yamux {

inline constexpr std::size_t header_size = 12;
inline constexpr std::size_t initial_window = 256 << 10;
/// How far the windows of one session's streams may grow in total.
inline constexpr std::size_t max_window_growth = 8 << 20;
inline constexpr std::size_t max_frame_data = (64 << 10) - 64; ///< that Weir sends; a frame fits one Noise message
/// A peer that causes more unsent acknowledgements than this is not reading.
inline constexpr std::size_t max_control_bytes = 256 << 10;

enum class frame_type : std::uint8_t { data = 0, window_update = 1, ping = 2, go_away = 3 };
inline constexpr unsigned syn = 1, ack = 2, fin = 4, rst = 8;

void put_header(bytes& out, frame_type type, unsigned flags, std::uint32_t stream_id, std::size_t length);

/// Takes the next bytes for the peer. They are valid only during the call, which must not use the session.
using output_sink = std::function<void(bytes_view)>;

class session;

class muxed_stream final : public transport_stream {
public:
  muxed_stream(session& owner, std::uint32_t id);

  stream_ptr make_handle() override { return new_handle(); }
  void set_protocol(std::string name) override;

  const peer_id& peer() const override { return peer_; }
  const std::string& protocol() const override { return protocol_; }
  void read_some(std::size_t max_size, milliseconds timeout, read_handler done) override;
  void read_message(std::size_t max_size, milliseconds timeout, read_handler done) override;
  void write(bytes data) override;
  void when_drained(std::size_t max_queued, handler<void> done) override;
  bool writable() const override { return session_ && !write_closed_; }
  void close_write() override;
  void reset() override;

private:
  friend class session;

  void on_data(bytes_view data);
  void on_fin();
  void on_pong();
  void on_window_update(std::uint32_t delta);
  /// Passes the next frame to `out`. Returns whether another is ready.
  bool produce(const output_sink& out);
  void detach_if_closed();

  void grant(std::size_t consumed) override;
  void send_reset() override;
  void on_detached() override;

  session* session_; ///< null once the stream has ended
  std::uint32_t id_;
  std::size_t window_ = initial_window, receive_credit_ = initial_window, unacknowledged_ = 0, consumed_at_size_ = 0;

  std::deque<bytes> outbox_;
  std::size_t outbox_sent_ = 0;
  std::uint64_t send_credit_ = initial_window;
  bool write_closed_ = false, fin_sent_ = false, scheduled_ = false;
  /// js-libp2p discards data whose FIN arrives before it has processed the protocol's confirmation. Until the dialer
  /// has shown that it did, the FIN waits for the answer to a ping that carries the stream's id.
  enum class fin_gate : std::uint8_t { open, needs_ping, awaits_pong } gate_ = fin_gate::open;
};

struct session_options {
  peer_id peer;
  bool dialer = false;
  std::size_t max_streams = 256; ///< in each direction
  milliseconds stall_timeout{60'000};
  std::shared_ptr<memory_budget> budget;
  /// Called for each stream that the peer opens.
  std::function<void(const std::shared_ptr<muxed_stream>&)> on_stream;
  /// Called when `produce` has something to send. It must not call `produce` itself.
  std::function<void()> on_output;
};

class session {
public:
  session(loop::uv_loop& loop, session_options options) : loop_{loop}, options_{std::move(options)} {}
  session(const session&) = delete;
  session& operator=(const session&) = delete;
  ~session() { close(shutdown_error()); } // NOLINT(bugprone-exception-escape): only allocation can throw

  /// Consumes all of `in`. After an error the caller closes the connection.
  status receive(bytes_view in);
  /// Returns where up to `max_size` next bytes of the input belong, or nothing. `receive` does not copy bytes that the
  /// caller has put there. The room is valid until the session or a stream is used again.
  std::span<std::uint8_t> input_room(std::size_t max_size);
  /// Appends frames to `out` until it has about `max_size` bytes. Streams take turns.
  void produce(bytes& out, std::size_t max_size);
  /// The same without a copy: `out` gets views of the buffers that were written to the streams.
  void produce_to(const output_sink& out, std::size_t max_size);

  /// errc::overloaded at the stream limit.
  result<std::shared_ptr<muxed_stream>> open();
  void ping() { send_control(frame_type::ping, syn, 0, 0); }
  /// Fails all streams.
  void close(const error& reason);

  std::size_t stream_count() const { return streams_.size(); }
  /// The loop time at which a stream last opened, sent or received data.
  milliseconds last_used() const { return last_used_; }

private:
  friend class muxed_stream;

  status begin_frame();
  status accept(std::uint32_t id);
  void end_frame();
  bool is_inbound(std::uint32_t id) const { return (id % 2 == 1) != options_.dialer; }
  void send_control(frame_type type, unsigned flags, std::uint32_t id, std::size_t length);
  void schedule(muxed_stream& ready);
  void remove(muxed_stream& ended);

  loop::uv_loop& loop_;
  session_options options_;
  std::unordered_map<std::uint32_t, std::shared_ptr<muxed_stream>> streams_;
  std::deque<std::uint32_t> ready_;
  bytes control_, header_;
  std::shared_ptr<muxed_stream> target_; ///< of the current frame; null if that stream has ended
  std::size_t frame_remaining_ = 0, inbound_ = 0, window_growth_ = 0;
  unsigned frame_flags_ = 0;
  std::uint64_t opened_ = 0;
  milliseconds last_used_ = loop_.now();
  bool closed_ = false, peer_leaving_ = false;
};

} // namespace weir::libp2p::yamux
