#pragma once
// One HTTP request between two simulated machines. It passes requests and responses as values, without sockets.
#include "adapters/http/client_types.hpp"
#include "adapters/http/exchange.hpp"
#include "tests/sim/network/task_queue.hpp"

#include <list>

namespace weir::sim {

class connection;

/// One end of a connection: a machine, and the loop on which its callbacks run.
struct endpoint {
  machine* host = nullptr;
  std::shared_ptr<task_queue> tasks;
};

bool can_reach(const endpoint& from, const endpoint& to);

struct listener {
  endpoint place;
  http::handler on_request;
  std::uint16_t port = 0; ///< 0 unless it listens
  std::list<std::weak_ptr<connection>> connections{};
};

/// The machines share one range of ports. Null if nothing listens there.
std::shared_ptr<listener> find_listener(std::uint16_t port);

/// Calls `notify` for each request that a server gets, before its handler.
void observe_requests(std::function<void(const listener&, const http::request&)> notify);

/// What the server has sent so far.
struct response_stream {
  std::optional<http::client_head> head;
  std::deque<http::owned_bytes> body;
  std::uint64_t queued = 0; ///< the bytes in `body`
  std::optional<status> end;
  std::shared_ptr<http::upgraded> protocol; ///< the server's, after an upgrade
};

class connection final : public http::exchange_transport, public std::enable_shared_from_this<connection> {
public:
  /// `on_response` is posted to the client's loop after each change of `response`.
  connection(endpoint client, std::shared_ptr<listener> server, loop::task on_response);

  /// The server gets the request after a short delay.
  void send(http::request what, bytes body);
  /// The client has taken the body that was queued.
  void on_taken();
  /// The client has gone, or the server stops.
  void close();

  const endpoint& server_place() const { return server_->place; }
  response_stream response;

private:
  void dispatch(http::request what);
  void feed_body();
  void notify_client();
  void finish(status how);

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
  std::uint64_t queued() const override { return response.queued; }

  endpoint client_;
  std::shared_ptr<listener> server_;
  loop::task on_response_, drained_, closed_;
  http::exchange* exchange_ = nullptr;
  std::shared_ptr<connection> self_; ///< while the exchange refers to this object
  http::body_reader reader_;
  bytes body_;
  std::size_t body_read_ = 0;
  std::optional<std::uint64_t> unsent_; ///< of a response that has a length
  bool is_paused_ = false, has_body_ = true, is_notifying_ = false;
};

/// Joins two protocols after an upgrade, and calls their `on_open`.
void open_pipe(const endpoint& a, std::shared_ptr<http::upgraded> at_a, const endpoint& b,
               std::shared_ptr<http::upgraded> at_b);

} // namespace weir::sim
