// Replaces the HTTP and WebSocket clients of adapters/http. They keep the timeouts, the limits and the rule for ranges.
#include "adapters/http/blocking_client.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/websocket.hpp"
#include "tests/sim/network/connection.hpp"

namespace weir::sim {

namespace {

constexpr std::size_t upload_part_size = 64 << 10;

result<http::request> request_for(const http::client_request& wanted, const http::url& where, std::size_t body_size) {
  http::request made{.verb = http::method::other, .verb_name = wanted.verb, .raw_target = where.target};
  using enum http::method;
  for (const auto verb : {get, head, post, put, patch, del, options})
    made.verb = to_string(verb) == wanted.verb ? verb : made.verb;
  WEIR_TRY(const auto parts, http::split_target(where.target));
  made.raw_path = parts.path;
  made.raw_query = parts.query;
  WEIR_TRY(made.path, http::percent_decode(parts.path));
  WEIR_TRY(made.params, http::query::parse(parts.query));
  made.fields = wanted.fields;
  made.fields.set("Host", made.host = where.authority);
  if (const auto& range = wanted.range)
    made.fields.set("Range",
                    "bytes=" + std::to_string(range->offset) + "-" + std::to_string(range->offset + range->length - 1));
  if (body_size > 0)
    made.fields.set("Content-Length", std::to_string(body_size));
  made.peer = "127.0.0.1:0";
  made.content_length = body_size;
  made.has_body = body_size > 0;
  return made;
}

class simulated_call final : public http::call, public std::enable_shared_from_this<simulated_call> {
public:
  simulated_call(endpoint place, http::client_request what, http::call_events events)
      : place_{std::move(place)}, request_{std::move(what)}, events_{std::move(events)}, body_{to_bytes(
                                                                                             request_.body.view)} {}

  /// Null until the request is sent.
  const std::shared_ptr<connection>& link() const { return link_; }

  void start() {
    self_ = shared_from_this();
    restart_timeout();
    resume_upload();
  }
  void cancel() override { finish(fail(errc::cancelled, "The request was cancelled.")); }
  void pause() override { is_paused_ = true; }
  void resume() override {
    if (std::exchange(is_paused_, false))
      place_.tasks->post([self = shared_from_this()] { self->receive(); });
  }
  void resume_upload() override {
    place_.tasks->post([self = shared_from_this()] { self->send(); });
  }

  void finish(const status& how) {
    const auto self = std::exchange(self_, {});
    if (!self)
      return;
    place_.tasks->cancel(timeout_);
    if (link_)
      link_->close();
    if (const auto done = std::exchange(events_.done, {}))
      done(how);
    place_.tasks->post([self] { self->events_ = {}; }); // one of them may be running
  }

private:
  /// False if the source waits or has failed.
  bool read_upload() {
    for (bytes part(request_.source ? upload_part_size : 0); request_.source;) {
      const auto step = request_.source->read(part);
      using enum http::upload_step::kind;
      if (step.what == failed)
        finish(fail(errc::cancelled, "The request body could not be read completely."));
      if (step.what == failed || step.what == wait)
        return false;
      body_.insert(body_.end(), part.data(), part.data() + step.size);
      if (step.what == end || body_.size() == request_.source->length)
        request_.source.reset();
    }
    return true;
  }

  void send() {
    if (!self_ || link_)
      return;
    const auto where = http::parse_url(request_.url);
    const auto server = where && where->host == "127.0.0.1" ? find_listener(where->port) : nullptr;
    if (!server || !can_reach(place_, server->place)) {
      if (events_.connect_failed)
        events_.connect_failed();
      return finish(fail(errc::unreachable, "The connection was refused.", request_.url));
    }
    if (!read_upload())
      return;
    auto made = request_for(request_, *where, body_.size());
    if (!made)
      return finish(made.error());
    link_ = std::make_shared<connection>(place_, server, [weak = weak_from_this()] {
      if (const auto self = weak.lock())
        self->receive();
    });
    restart_timeout();
    link_->send(*std::move(made), std::move(body_));
  }

  status accept_head(const http::client_head& head) {
    const bool is_range = request_.range && head.status < 300;
    allowed_ = is_range ? request_.range->length : request_.max_body;
    if (is_range) {
      const auto got = http::parse_content_range(head.fields.get("Content-Range").value_or(""));
      if (head.status != 206 || !got || got->offset != request_.range->offset || got->length > allowed_)
        return fail(errc::protocol, "The server did not return the requested range.", request_.url);
    }
    if (events_.head)
      events_.head(head);
    return {};
  }

  void receive() {
    auto& response = link_->response;
    if (const auto head = std::exchange(response.head, {}); head && self_)
      if (const auto accepted = accept_head(*head); !accepted)
        return finish(accepted);
    while (self_ && !is_paused_ && !response.body.empty()) {
      const auto part = std::move(response.body.front());
      response.body.pop_front();
      response.queued -= part.view.size();
      if (part.view.size() > allowed_)
        return finish(fail(errc::too_large, "The response is too large."));
      allowed_ -= part.view.size();
      if (events_.data)
        events_.data(part.view);
    }
    if (!self_ || !response.body.empty())
      return;
    if (response.end)
      return finish(status{*response.end});
    link_->on_taken();
    restart_timeout();
  }

  void restart_timeout() {
    auto due = request_.stall_timeout.count() > 0 ? now() + request_.stall_timeout : never;
    if (request_.timeout.count() > 0)
      due = std::min(due, started_ + request_.timeout);
    place_.tasks->cancel(timeout_);
    timeout_ = place_.tasks->post_at(wakeup::exactly(due), [self = shared_from_this()] {
      self->finish(fail(errc::timeout, "The request timed out.", self->request_.url));
    });
  }

  endpoint place_;
  http::client_request request_;
  http::call_events events_;
  bytes body_;
  std::shared_ptr<connection> link_;
  std::shared_ptr<simulated_call> self_; ///< until it has finished
  task_queue::timer_id timeout_;
  duration started_ = now();
  std::uint64_t allowed_ = 0;
  bool is_paused_ = false;
};

struct client_state {
  endpoint place;
  loop::uv_loop* owner = nullptr;
  std::size_t stop_registration = 0;
  std::list<std::weak_ptr<simulated_call>> calls;
  bool is_stopped = false;

  std::shared_ptr<simulated_call> start_call(http::client_request what, http::call_events events) {
    auto made = std::make_shared<simulated_call>(place, std::move(what), std::move(events));
    calls.remove_if([](const auto& call) { return call.expired(); });
    calls.push_back(made);
    made->start();
    if (is_stopped)
      made->finish(fail(owner != nullptr ? errc::shutting_down : errc::cancelled, "The HTTP client was stopped."));
    return made;
  }

  void cancel_calls() {
    is_stopped = true;
    for (const auto& each : std::exchange(calls, {}))
      if (const auto call = each.lock())
        call->cancel();
  }
};

} // namespace

} // namespace weir::sim

namespace weir::http {

struct client::core : sim::client_state {};
struct blocking_client::impl : sim::client_state {};

client::client(loop::uv_loop& owner, client_options /* options */) : core_{std::make_shared<core>()} {
  core_->place = {&sim::current_machine(), sim::queue_of(owner)};
  core_->owner = &owner;
  core_->stop_registration = owner.at_stop([state = core_] { state->cancel_calls(); });
}

client::~client() {
  stop();
}

loop::uv_loop& client::loop() const {
  return *core_->owner;
}

void client::stop() {
  loop().run([this] {
    loop().forget(core_->stop_registration);
    core_->cancel_calls();
  });
}

call_ptr client::stream(client_request what, call_events events) {
  return core_->start_call(std::move(what), std::move(events));
}

call_ptr client::fetch(client_request what, std::function<void(result<client_response>)> done) {
  const auto answer = std::make_shared<client_response>();
  return stream(std::move(what), {[answer](const client_head& head) {
                                    *answer = {head.status, head.fields, {}};
                                  },
                                  [answer](bytes_view data) { answer->body += as_text(data); },
                                  [answer, done = std::move(done)](const status& how) {
                                    how ? done(std::move(*answer)) : done(how.error());
                                  }});
}

blocking_client::blocking_client(client_options /* options */) : impl_{std::make_unique<impl>()} {
  impl_->place = {&sim::current_machine(), std::make_shared<sim::task_queue>()};
}

blocking_client::~blocking_client() {
  impl_->place.tasks->close();
}

status blocking_client::stream(client_request what, blocking_sink sink) {
  status outcome;
  bool is_done = false;
  call_ptr running;
  const auto on_data = [&](bytes_view data) {
    if (sink.data && !sink.data(data))
      running->cancel();
  };
  const auto on_done = [&](const status& how) {
    outcome = how;
    is_done = true;
  };
  running = impl_->start_call(std::move(what), {sink.head, on_data, on_done});
  impl_->place.tasks->run_until(is_done);
  return outcome;
}

result<client_response> blocking_client::fetch(client_request what) {
  client_response answer;
  const auto on_data = [&answer](bytes_view data) {
    answer.body += as_text(data);
    return true;
  };
  WEIR_CHECK(stream(std::move(what), {[&answer](const client_head& head) {
                                        answer = {head.status, head.fields, {}};
                                      },
                                      on_data}));
  return answer;
}

void blocking_client::cancel() {
  impl_->is_stopped = true;
  impl_->place.tasks->post([state = impl_.get()] { state->cancel_calls(); });
}

void websocket::connect(client& by, client_request what, websocket_options options, websocket_events events,
                        std::function<void(result<websocket_ptr>)> done) {
  const auto& state = by.shared_core();
  const auto socket = std::make_shared<websocket>(ws_role::client, by.loop(), std::move(options), std::move(events));
  what.fields.set("Upgrade", "websocket");
  what.fields.set("Connection", "Upgrade");
  what.fields.set("Sec-WebSocket-Version", "13");
  what.fields.set("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="); // the example of RFC 6455
  const auto call = std::make_shared<std::weak_ptr<sim::simulated_call>>();
  const auto on_done = [place = state->place, socket, call, done = std::move(done)](const status& how) {
    if (!how)
      return done(how.error());
    const auto link = call->lock()->link();
    if (!link->response.protocol)
      return done(fail(errc::protocol, "The peer does not offer a WebSocket at this URL."));
    sim::open_pipe(place, socket, link->server_place(), std::move(link->response.protocol));
    done(socket);
  };
  *call = state->start_call(std::move(what), {.done = on_done});
}

} // namespace weir::http
