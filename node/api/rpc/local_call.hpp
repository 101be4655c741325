#pragma once
// One call of an operation on the HTTP thread, for a caller that has no HTTP connection. A handler that streams bytes
// reads and writes them through an exchange, which this class carries in memory. HTTP thread only, but after `cancel`
// any thread may destroy it.
#include "node/api/core/http_call.hpp"

#include <list>

namespace weir::rpc {

struct response_part {
  std::list<http::owned_bytes> data;
  bool is_last = false;
  std::string content_type;
};

struct byte_range {
  std::uint64_t offset = 0;
  std::uint64_t length = 0; ///< 0 is all that follows
};

class local_call final : public http::exchange_transport, public std::enable_shared_from_this<local_call> {
public:
  /// Ends with the response. For a download it ends when the response has begun. Without `has_source` a body came in
  /// the call's message, which already has its room in the budget for request bodies.
  task<schema::boxed> start(const api::context& c, const api::operation& op, schema::boxed request, byte_range range,
                            bool has_source);
  /// Instead of `start`: returns the exchange for a download that is not an operation.
  result<http::exchange_ptr> open_exchange();
  /// Passes the next part of an upload to the handler, and ends when that has taken it. One at a time.
  task<nothing> send(chunk data, bool is_last);
  /// The next bytes of a download. One at a time.
  task<response_part> receive();
  /// Ends all tasks with the error, and tells the handler that its caller has gone.
  void cancel(const error& why);

private:
  void start_body(http::body_reader reader, std::uint64_t limit) override;
  void pause_body(bool on) override;
  void respond(http::response answer) override;
  void begin(http::head what) override;
  bool write_body(http::owned_bytes data) override;
  void end() override;
  void send_file(http::head what, loop::owned_fd file, std::uint64_t offset, std::uint64_t length,
                 loop::file_observer observer) override;
  void abort(const error& why) override;
  void on_drain(std::function<void()> what) override;
  void on_close(std::function<void()> what) override { closed_ = std::move(what); }
  void close_on_eof() override {}
  void dropped(bool begun) override;
  void upgrade(http::headers fields, std::shared_ptr<http::upgraded> protocol) override;
  std::uint64_t queued() const override { return output_size_; }

  void feed_handler();
  void answer_receiver();
  task<response_part> read_file_part();
  /// Lets go of the exchange and of all that its handler has registered.
  void detach();

  api::context context_;
  byte_range range_;
  http::exchange* exchange_ = nullptr;
  task_promise<schema::boxed> response_;
  status outcome_;
  std::function<void()> drained_, closed_;

  // The upload.
  http::body_reader reader_;
  std::uint64_t input_room_ = 0; ///< bytes until the handler's limit
  chunk input_;                  ///< null when the handler has taken it
  std::size_t input_taken_ = 0;
  bool is_last_input_ = false, is_paused_ = false, is_feeding_ = false;
  std::optional<task_promise<nothing>> sender_;

  // The download.
  std::list<http::owned_bytes> output_;
  std::size_t output_size_ = 0;
  std::string content_type_;
  std::optional<std::uint64_t> output_left_; ///< of a response that has a length
  bool has_ended_ = false;
  std::shared_ptr<loop::owned_fd> file_;
  std::uint64_t file_offset_ = 0;
  loop::file_observer file_observer_;
  std::optional<task_promise<response_part>> receiver_;
};

} // namespace weir::rpc
