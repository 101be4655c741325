#pragma once
// A bidirectional stream to an authenticated peer. Use it, and release it, only on the host's loop thread.
//
// The peer may send only as much as the reader consumes, plus one window. Writes are queued, and the queue counts
// against the peer's memory limit, so a bulk writer waits with `when_drained`. A stream is reset when the limit is
// exceeded, when a read times out, and when a write or a started message makes no progress for `stall_timeout`.
//
// Releasing the last pointer closes the stream: queued data is still sent and further input is discarded.
#include "adapters/libp2p/core/handler.hpp"
#include "adapters/libp2p/core/peer_id.hpp"

#include <memory>
#include <optional>

namespace weir::libp2p {

inline constexpr milliseconds no_timeout{0};

class stream {
public:
  /// Receives the bytes, or nothing at the end of the stream.
  using read_handler = handler<std::optional<bytes>>;

  virtual ~stream() = default;

  virtual const peer_id& peer() const = 0;
  virtual const std::string& protocol() const = 0;

  /// Reads between 1 and `max_size` bytes. Only one read may be pending.
  virtual void read_some(std::size_t max_size, milliseconds timeout, read_handler done) = 0;
  /// Reads one message that is prefixed with its length as a varint. errc::too_large over `max_size`.
  virtual void read_message(std::size_t max_size, milliseconds timeout, read_handler done) = 0;

  /// Queues bytes. They are dropped if the stream is not writable.
  virtual void write(bytes data) = 0;
  /// Queues a message with its length prefix.
  void write_message(bytes message);
  /// Calls `done` when at most `max_queued` bytes are queued, or when the stream fails. Only one call may be pending.
  virtual void when_drained(std::size_t max_queued, handler<void> done) = 0;
  virtual bool writable() const = 0;

  /// Ends the output after the queued data. Reading continues.
  virtual void close_write() = 0;
  /// Aborts both directions.
  virtual void reset() = 0;
};

using stream_ptr = std::shared_ptr<stream>;

} // namespace weir::libp2p
