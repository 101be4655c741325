#include "tests/sim/network/connection.hpp"

#include "tests/sim/system/trace.hpp"

#include <unistd.h>

namespace weir::sim {

namespace {

constexpr std::size_t body_part_size = 64 << 10, send_queue_size = 256 << 10;
constexpr duration latency_unit = std::chrono::milliseconds{50};

std::function<void(const listener&, const http::request&)> request_observer;

error connection_lost() {
  return fail(errc::unreachable, "The connection was closed before the response was complete.");
}

/// One end of an upgraded connection.
class pipe_end final : public http::byte_pipe, public std::enable_shared_from_this<pipe_end> {
public:
  pipe_end(endpoint place, std::shared_ptr<http::upgraded> protocol)
      : place_{std::move(place)}, protocol_{std::move(protocol)} {}

  void open(std::shared_ptr<pipe_end> other) {
    other_ = std::move(other);
    protocol_->on_open(shared_from_this());
  }

  void write(http::owned_bytes data) override {
    if (!other_)
      return;
    const auto deliver = [to = other_, data = std::move(data)] {
      if (const auto protocol = to->protocol_)
        protocol->on_data(data.view);
    };
    if (can_reach(place_, other_->place_) && other_->place_.tasks->post(deliver))
      return;
    other_->report_close();
    report_close();
  }
  std::uint64_t queued() const override { return 0; }
  void pause_reading(bool /* on */) override {}
  void shutdown_write() override {
    if (other_)
      other_->report_close();
  }
  void close() override {
    const auto self = shared_from_this();
    shutdown_write();
    other_.reset();
    protocol_.reset();
  }

private:
  void report_close() {
    place_.tasks->post([self = shared_from_this()] {
      const auto protocol = self->protocol_;
      self->close();
      if (protocol)
        protocol->on_closed();
    });
  }

  endpoint place_;
  std::shared_ptr<http::upgraded> protocol_;
  std::shared_ptr<pipe_end> other_;
};

} // namespace

bool can_reach(const endpoint& from, const endpoint& to) {
  return from.host == to.host || (from.host->is_online && to.host->is_online);
}

void observe_requests(std::function<void(const listener&, const http::request&)> notify) {
  request_observer = std::move(notify);
}

void open_pipe(const endpoint& a, std::shared_ptr<http::upgraded> at_a, const endpoint& b,
               std::shared_ptr<http::upgraded> at_b) {
  const auto first = std::make_shared<pipe_end>(a, std::move(at_a));
  const auto second = std::make_shared<pipe_end>(b, std::move(at_b));
  first->open(second);
  second->open(first);
}

connection::connection(endpoint client, std::shared_ptr<listener> server, loop::task on_response)
    : client_{std::move(client)}, server_{std::move(server)}, on_response_{std::move(on_response)} {}

void connection::send(http::request what, bytes body) {
  body_ = std::move(body);
  has_body_ = what.verb != http::method::head;
  server_->connections.remove_if([](const auto& other) { return other.expired(); });
  server_->connections.push_back(weak_from_this());
  auto arrive = [self = shared_from_this(), what = std::move(what)]() mutable { self->dispatch(std::move(what)); };
  if (client_.host == server_->place.host || are_timers_held()) {
    server_->place.tasks->post(std::move(arrive));
    return;
  }
  // Requests that are sent at about the same time arrive together, except for a few that are slow.
  const auto latency = latency_unit * (scheduling_dice().one_in(16) ? 3 : 1) - now() % latency_unit;
  server_->place.tasks->post_at(wakeup::exactly(now() + latency), std::move(arrive));
}

void connection::dispatch(http::request what) {
  if (response.end)
    return;
  if (server_->port == 0 || !can_reach(client_, server_->place))
    return finish(connection_lost());
  if (request_observer)
    request_observer(*server_, what);
  const auto method_at = as_text(body_).substr(0, 100).find("\"method\"");
  trace(trace_level::traffic,
        std::to_string(server_->port) + " " + what.verb_name + " " + what.raw_target + " "
            + std::string{method_at != std::string::npos ? as_text(body_).substr(method_at, 200) : ""});
  const auto made = std::make_shared<http::exchange>(*this, std::move(what));
  exchange_ = made.get();
  self_ = shared_from_this();
  server_->on_request(made);
}

void connection::on_taken() {
  if (drained_)
    server_->place.tasks->post(std::exchange(drained_, {}));
}

void connection::close() {
  if (response.end)
    return;
  const auto tell_handler = [self = shared_from_this()] { self->abort(connection_lost()); };
  if (exchange_ == nullptr || !server_->place.tasks->post(tell_handler))
    finish(connection_lost());
}

void connection::notify_client() {
  if (!std::exchange(is_notifying_, true))
    client_.tasks->post([self = shared_from_this()] {
      self->is_notifying_ = false;
      if (!can_reach(self->client_, self->server_->place)) {
        self->close();
        self->response = {.end = connection_lost()};
      }
      self->on_response_();
    });
}

/// The handler's callbacks are destroyed in a later turn, because one of them may be running.
void connection::finish(status how) {
  const auto self = shared_from_this();
  if (auto* ended = std::exchange(exchange_, nullptr))
    release(*ended);
  self_.reset();
  server_->place.tasks->post([self] {
    const auto reader = std::exchange(self->reader_, {});
    self->drained_ = self->closed_ = nullptr;
    if (reader.end)
      reader.end(fail(errc::unreachable, "The client disconnected."));
  });
  if (!response.end)
    response.end = std::move(how);
  notify_client();
}

void connection::start_body(http::body_reader reader, std::uint64_t limit) {
  if (body_.size() > limit)
    return reader.end(fail(errc::too_large, "The request body is too large."));
  reader_ = std::move(reader);
  pause_body(is_paused_);
}

void connection::pause_body(bool on) {
  is_paused_ = on;
  if (!on)
    server_->place.tasks->post([self = shared_from_this()] { self->feed_body(); });
}

void connection::feed_body() {
  while (reader_.end && exchange_ != nullptr && !is_paused_) {
    const auto part = bytes_view{body_}.subspan(body_read_, std::min(body_part_size, body_.size() - body_read_));
    body_read_ += part.size();
    if (part.empty())
      std::exchange(reader_, {}).end({});
    else
      reader_.data(part);
  }
}

void connection::respond(http::response answer) {
  begin({answer.status, std::move(answer.fields), answer.body.view.size()});
  write_body(std::move(answer.body));
  end();
}

void connection::begin(http::head what) {
  mark_begun(*exchange_);
  has_body_ = has_body_ && what.status != 204 && what.status != 304;
  unsent_ = has_body_ ? what.length : std::nullopt;
  if (what.length)
    what.fields.set("Content-Length", std::to_string(*what.length));
  response.head = {what.status, std::move(what.fields)};
  notify_client();
}

bool connection::write_body(http::owned_bytes data) {
  if (!has_body_ || data.view.empty())
    return true;
  if (unsent_)
    *unsent_ -= data.view.size();
  response.queued += data.view.size();
  response.body.push_back(std::move(data));
  notify_client();
  return response.queued <= send_queue_size;
}

void connection::end() {
  finish(unsent_ && *unsent_ != 0 ? connection_lost() : status{});
}

void connection::send_file(http::head what, loop::owned_fd file, std::uint64_t offset, std::uint64_t length,
                           loop::file_observer observer) {
  what.length = length;
  begin(std::move(what));
  if (has_body_ && (!observer || observer(offset, length, false))) {
    bytes data(length);
    data.resize(std::max(ssize_t{0}, ::pread(file.get(), data.data(), length, static_cast<off_t>(offset))));
    if (observer)
      observer(offset, data.size(), true);
    write_body(std::move(data));
  }
  end();
}

void connection::abort(const error& /* why */) {
  const auto closed = exchange_ != nullptr ? std::exchange(closed_, {}) : nullptr;
  finish(connection_lost());
  if (closed)
    closed();
}

void connection::on_drain(std::function<void()> what) {
  if (response.queued == 0)
    what();
  else
    drained_ = std::move(what);
}

void connection::dropped(bool begun) {
  if (begun)
    finish(connection_lost());
  else
    respond(http::response::problem(fail(errc::internal)));
}

void connection::upgrade(http::headers /* fields */, std::shared_ptr<http::upgraded> protocol) {
  mark_begun(*exchange_);
  response.protocol = std::move(protocol);
  finish({});
}

} // namespace weir::sim
