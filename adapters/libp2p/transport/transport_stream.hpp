#pragma once
// What the streams of all transports share: buffered reads, message framing, the memory limit and the timeouts.
// A subclass adds the write queue and flow control. Loop thread only.
#include "adapters/libp2p/core/memory_budget.hpp"
#include "adapters/libp2p/transport/stream.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

class transport_stream : public stream, public std::enable_shared_from_this<transport_stream> {
public:
  /// Charged for each stream that the peer opens, and for each queued write on top of its bytes, so that tiny ones
  /// cannot evade the memory limit.
  static constexpr std::size_t stream_overhead = 2048, write_overhead = 64;

  ~transport_stream() override;

  /// Wraps the stream in the pointer that its user holds. Call it once.
  virtual stream_ptr make_handle() = 0;
  /// Call it when multistream-select has ended.
  virtual void set_protocol(std::string name) = 0;

protected:
  transport_stream(loop::uv_loop& loop, std::shared_ptr<memory_budget> budget, peer_id peer,
                   milliseconds stall_timeout);

  /// Returns credit to the peer for bytes that have left the input buffer.
  virtual void grant(std::size_t consumed) = 0;
  virtual void send_reset() = 0;
  /// Called once, when the stream has ended in both directions or has failed.
  virtual void on_detached() = 0;

  stream_ptr new_handle();
  void start_read(std::size_t max_size, bool framed, milliseconds timeout, read_handler done);
  void await_drained(std::size_t max_queued, handler<void> done);

  /// Stores input without calling the reader. `deliver` does that.
  void buffer_input(bytes_view data);
  /// The place of up to `max_size` next bytes in the pending message, if there is one. `buffer_input` does not copy
  /// them.
  std::span<std::uint8_t> input_room(std::size_t max_size);
  void deliver();
  bytes_view buffered() const { return bytes_view{inbox_}.subspan(inbox_read_); }
  /// Resets the stream and returns false if the memory limit is exceeded.
  bool reserve(std::size_t size);
  void release(std::size_t size);
  /// Restarts the stall timeout. Call it when the write queue fills and when it makes progress.
  void watch_writes();
  void notify_drained();

  bool attached() const { return read_timer_.has_value(); }
  /// Resets the stream and discards its input.
  void abort(const error& reason);
  /// Ends the stream without telling the peer. Input that the peer has completed stays readable.
  void terminate(const error& reason);
  void detach();

  peer_id peer_;
  std::string protocol_;
  std::size_t queued_ = 0; ///< bytes that were written and not sent yet
  bool input_ended_ = false;
  std::optional<error> write_failure_;

private:
  void deliver_later();
  /// The outcome of the pending read, or nothing if it must wait.
  std::optional<result<std::optional<bytes>>> try_read();
  /// Moves bytes from the front of `in` to the pending message.
  void fill_message(bytes_view& in);
  void consume(std::size_t size);
  void watch_reads();
  void abandon();

  loop::uv_loop& loop_;
  std::shared_ptr<memory_budget> budget_;
  milliseconds stall_timeout_;
  std::size_t reserved_ = 0;
  std::optional<error> failure_;
  std::optional<loop::timer> read_timer_, write_timer_; ///< empty once the stream has ended

  bytes inbox_;
  std::size_t inbox_read_ = 0;
  bytes message_; ///< the pending message; the bytes after `message_filled_` are stale
  std::size_t message_filled_ = 0;
  std::optional<std::size_t> message_size_; ///< set once its length prefix has been read
  read_handler reader_;
  std::size_t read_max_ = 0, drain_level_ = 0;
  bool read_framed_ = false, read_timed_ = false, delivering_ = false, abandoned_ = false;
  handler<void> on_drained_;
};

} // namespace weir::libp2p
