#pragma once
// Turns a byte pipe into a session in three steps: select a security protocol, run its handshake, select yamux.
// Loop thread only.
#include "adapters/libp2p/transport/connection.hpp"

namespace weir::libp2p {

class upgraded_session final : public transport_session {
public:
  /// `start` connects the pipe of an outbound connection. The client of the handshakes is the end that dialed, except
  /// in a hole punch, where both ends dial.
  upgraded_session(connection& link, std::unique_ptr<byte_pipe> pipe, bool client);

  status start() override;
  void close(const error& reason) override;
  result<std::shared_ptr<transport_stream>> open_stream() override;
  std::size_t stream_count() const override { return muxer_->stream_count(); }
  milliseconds last_used() const override { return muxer_->last_used(); }
  yamux::session* muxer() const override { return muxer_.get(); }

private:
  status begin_upgrade();
  negotiation negotiate(const std::vector<std::string>& protocols) const;
  status on_wire(bytes_view in);
  status on_plaintext(bytes_view in);
  status start_muxer();
  void keep_alive();
  void flush_later();
  status flush();
  /// Appends the next batch of frames to `wire`.
  status encrypt_frames(bytes& wire);
  status transmit(bytes_view wire);
  void check(const status& outcome);

  connection& link_;
  loop::uv_loop& loop_;
  const connection_owner::settings& settings_;
  bool client_, closed_ = false, flush_pending_ = false;
  unsigned silent_intervals_ = 0;
  std::string security_;
  std::unique_ptr<byte_pipe> pipe_;
  std::optional<loop::timer> timer_;
  std::optional<negotiation> negotiation_;
  std::unique_ptr<secure_channel> channel_;
  std::unique_ptr<yamux::session> muxer_;
  bytes replies_; ///< wire bytes that the current read has caused
};

} // namespace weir::libp2p
