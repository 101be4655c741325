#pragma once
// One bidirectional QUIC stream. Internal to the library, and for the loop thread only.
#include "adapters/libp2p/transport/transport_stream.hpp"

#include <deque>
#include <ngtcp2/ngtcp2.h>

namespace weir::libp2p::quic {

inline constexpr std::size_t initial_stream_window = 256 << 10;
/// How far the windows of one session's streams may grow in total.
inline constexpr std::size_t max_stream_window_growth = 8 << 20;

class session;

class quic_stream final : public transport_stream {
public:
  quic_stream(session& owner, std::int64_t id);

  stream_ptr make_handle() override { return new_handle(); }
  void set_protocol(std::string name) override { protocol_ = std::move(name); }
  const peer_id& peer() const override { return peer_; }
  const std::string& protocol() const override { return protocol_; }
  void read_some(std::size_t max_size, milliseconds timeout, read_handler done) override;
  void read_message(std::size_t max_size, milliseconds timeout, read_handler done) override;
  void write(bytes data) override;
  void when_drained(std::size_t max_queued, handler<void> done) override;
  bool writable() const override { return attached() && !write_closed_; }
  void close_write() override;
  void reset() override;

private:
  friend class session;

  struct unsent_parts {
    std::size_t count = 0;
    bool is_last = false; ///< the stream ends after them
  };

  // None of these calls the stream's user, so ngtcp2's callbacks may use them.
  void on_data(bytes_view data, bool is_last);
  void on_acknowledged(std::size_t size);
  void on_reset();
  /// ngtcp2 has forgotten the stream.
  void on_closed();
  /// The peer has asked for no more data. go-libp2p does so whenever it closes a stream, so reading continues.
  void on_output_refused();
  bool has_output() const { return attached() && (queued_ > 0 || (write_closed_ && !output_ended_)); }
  unsent_parts peek_unsent(std::span<ngtcp2_vec> parts);
  void on_sent(std::size_t size, bool is_last);

  void grant(std::size_t consumed) override;
  void send_reset() override;
  void on_detached() override;

  session& session_; ///< valid while the stream is attached
  std::int64_t id_;
  std::size_t window_ = initial_stream_window, consumed_at_size_ = 0;
  /// ngtcp2 retransmits from these buffers, so each stays until it is acknowledged or the stream is closed.
  std::deque<bytes> outbox_;
  std::size_t acknowledged_ = 0;                     ///< bytes of the first buffer
  std::size_t unsent_index_ = 0, unsent_offset_ = 0; ///< where the unsent data begins
  bool write_closed_ = false, output_ended_ = false, scheduled_ = false;
};

} // namespace weir::libp2p::quic
