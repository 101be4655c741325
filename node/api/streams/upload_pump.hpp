#pragma once
// The flow control of every upload. The pump cuts bytes into chunks and keeps a limited number of them on their way to
// a sink. Its memory does not depend on the size of the upload, as long as the source waits while it is `congested`.
// It belongs to the thread of one transport.
#include "node/api/core/body_budget.hpp"

#include <deque>

namespace weir::api {

/// Takes the next chunk. The end of the task is the credit for another.
using chunk_sink = std::function<task<nothing>(chunk)>;

class upload_pump : public std::enable_shared_from_this<upload_pump> {
public:
  /// An upload gets the memory of a whole chunk only beyond this size, because there can be very many small ones.
  static constexpr std::size_t small_size = 128 << 10;

  explicit upload_pump(std::size_t chunk_size = max_chunk, std::size_t window = upload_window)
      : chunk_size_{chunk_size}, window_{window} {}

  /// Call it once, and before any wait. Chunks stay here until the sink is open.
  void open(task<chunk_sink> sink);
  void write(bytes_view data);
  /// Takes the bytes that do not fill a chunk, which are then not sent.
  chunk take_rest();
  /// Sends those bytes as a short chunk.
  void flush();
  /// Drops the chunks that wait. Only the first error is kept, and every wait ends with it.
  void stop(const error& why);

  std::uint64_t size() const { return size_; }
  /// Whether the source must wait for `sent`, which also reports an error.
  bool congested() const { return !queued_.empty() || !outcome_; }
  /// Ends when the sink has been given every chunk.
  task<nothing> sent() { return wait(window_); }
  /// Ends when the sink has also answered them.
  task<nothing> drained() { return wait(0); }

  /// Reads a request's body and passes each piece to `feed`, which calls `write`. The default is `write` itself.
  /// It ends with the body, or with the first error of the client, `feed` or the sink. `feed` is not called after that.
  /// The caller has used `reserve_for_body`.
  task<nothing> receive(const http::exchange_ptr& x, std::function<status(bytes_view)> feed = {});

private:
  struct waiter {
    std::size_t max_in_flight = 0;
    task_promise<nothing> done{};
  };
  using waiter_list = std::vector<waiter>;

  task<nothing> wait(std::size_t max_in_flight);
  bool has_reached(std::size_t max_in_flight) const;
  std::shared_ptr<waiter_list> hold_waiters();
  void advance();

  std::size_t chunk_size_, window_;
  chunk_sink sink_;
  bytes buffer_;
  std::deque<chunk> queued_;
  std::size_t in_flight_ = 0;
  std::uint64_t size_ = 0;
  status outcome_;
  // A waiting coroutine owns the pump. So the sink's pending answers own the waiters, and the exchange the receiver.
  std::weak_ptr<waiter_list> waiters_;
  std::weak_ptr<task_promise<nothing>> receiver_;
};

/// A file of an upload that the content actor has opened.
struct upload_file {
  upload_id upload;
  std::uint32_t file = 0;

  chunk_sink sink(const context& c) const;
  /// Sends the rest and closes the file. After an error of the pump it abandons the file, which can then be sent again.
  task<imported_file> close(context c, std::shared_ptr<upload_pump> pump) const;
};

/// Ends when the response's queue is empty. It never ends if the client has left.
task<nothing> response_drained(const http::exchange_ptr& x);

} // namespace weir::api
