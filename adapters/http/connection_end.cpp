// How exchanges and the connection end: in order, refused, aborted, or too late.
#include "adapters/http/connection.hpp"
#include "adapters/http/server_core.hpp"
#include "messages/support/log.hpp"

namespace weir::http {

namespace {

constexpr loop::milliseconds linger_time{2'000};
constexpr loop::milliseconds linger_when_stopping{200};

} // namespace

/// The exchange and everything that its handler left with us go.
void connection::detach() {
  if (exchange_ != nullptr) {
    exchange_->connection_ = nullptr;
    exchange_->attached_ = false;
  }
  exchange_ = nullptr;
  auto reader = std::exchange(reader_, {});
  auto drained = std::exchange(drained_, nullptr);
  auto closed = std::exchange(closed_, nullptr);
  reading_body_ = false;
}

/// Detaches; the call that it gives tells the handler why, when the connection is settled.
std::function<void()> connection::release_handler(const error& why) {
  auto tell = [reader = std::exchange(reader_, {}), closed = std::exchange(closed_, nullptr), why] {
    if (reader.end)
      reader.end(why);
    if (closed)
      closed();
  };
  detach();
  return tell;
}

void connection::finish() {
  auto self = shared_from_this();
  detach();
  if (!keep_alive_)
    return linger();
  if (stage_ == stage::body) {
    discarding_ = true;
    body_seen_ = 0;
    set_deadline(core_.options.body_timeout);
    return resume_input();
  }
  // Inside feed_body, the end of the body goes on from there.
  if (stage_ == stage::complete)
    next_request();
}

/// Says goodbye in order: what is queued leaves, our direction ends, and what
/// the client still sends is read away for a while. Closing with unread input
/// would make the kernel reset the connection and lose the answer.
void connection::linger() {
  if (stage_ == stage::closed)
    return;
  stage_ = stage::lingering;
  input_.clear();
  body_seen_ = 0;
  if (!resets_at_close_)
    stream_.shutdown_write();
  if (eof_ && stream_.queued() == 0)
    return close_now(false);
  set_linger_deadline();
  update_reading();
}

void connection::refuse(int status, const error& why) {
  auto self = shared_from_this();
  ++core_.refused;
  if (exchange_ != nullptr && exchange_->begun_)
    return abort(why);
  auto tell_handler = release_handler(why);
  auto answer = response::problem(why, status);
  head what{status, std::move(answer.fields), answer.body.view.size()};
  owned_bytes text{head_text(what, coding::length, true)};
  if (is_head_)
    answer.body = {};
  stream_.write({std::move(text.owner), text.view}, {std::move(answer.body.owner), answer.body.view});
  linger();
  tell_handler();
}

void connection::abort(const error& why) {
  if (stage_ == stage::closed)
    return;
  auto self = shared_from_this();
  auto tell_handler = release_handler(why);
  // The other reasons mean that the client has gone or does not read.
  if (framing_ && (why.code == errc::cancelled || why.code == errc::internal || why.code == errc::shutting_down)) {
    end_as_failed();
    why.code == errc::shutting_down ? close_now(false) : linger();
  } else {
    close_now(true);
  }
  tell_handler();
}

/// Makes the body invalid. A reset could discard those bytes, so the connection is then closed in order, without the
/// last chunk. HTTP/1.0 has only the reset to show a failure, which follows when the client has had time to read.
void connection::end_as_failed() {
  resets_at_close_ = coding_ == coding::until_close;
  if (auto framing = std::exchange(framing_, std::nullopt))
    send_body(framing->failure_suffix());
}

void connection::dropped(bool begun) {
  exchange_ = nullptr;
  auto self = shared_from_this();
  if (begun)
    return abort(fail(errc::internal));
  spdlog::error("{}: a request handler sent no response", core_.options.name);
  refuse(500, fail(errc::internal, "The request handler sent no response."));
}

void connection::close_now(bool reset) {
  if (stage_ == stage::closed)
    return;
  auto self = shared_from_this();
  stage_ = stage::closed;
  detach();
  stream_.close(reset || resets_at_close_);
  core_.remove(self);
}

void connection::set_deadline(loop::milliseconds after) {
  deadline_ = core_.loop.now() + after;
}

void connection::set_linger_deadline() {
  set_deadline(core_.draining ? linger_when_stopping : linger_time);
}

void connection::check_deadlines(loop::milliseconds now) {
  auto self = shared_from_this();
  if (takes_no_data(now))
    return stage_ == stage::upgraded ? on_broken(fail(errc::timeout, "The peer stopped reading data."))
                                     : abort(fail(errc::timeout, "The client stopped reading the response."));
  if (stream_.queued() > 0 && stage_ != stage::body)
    return; // idle and linger times begin when the answer is out
  if (deadline_ == loop::milliseconds{0} || now < deadline_)
    return;
  switch (stage_) {
  case stage::head:
    return refuse(408, fail(errc::timeout, "Timed out waiting for the request header."));
  case stage::body:
    return refuse(408, fail(errc::timeout, "Timed out waiting for the request body."));
  case stage::idle:
  case stage::lingering:
    return close_now(false);
  default:
    return;
  }
}

/// Something is to be written, and nothing of it went out for too long.
bool connection::takes_no_data(loop::milliseconds now) {
  if (stream_.queued() == 0) {
    progress_at_ = loop::milliseconds{0};
    return false;
  }
  if (stream_.written() != progress_ || progress_at_ == loop::milliseconds{0}) {
    progress_ = stream_.written();
    progress_at_ = now;
  }
  return now - progress_at_ > core_.options.write_timeout;
}

void connection::drain() {
  keep_alive_ = false;
  if (stage_ == stage::idle) {
    stream_.queued() == 0 ? close_now(false) : linger();
  } else if (stage_ == stage::upgraded) {
    auto protocol = upgraded_; // it may close us meanwhile
    protocol->on_stopping();
  } else if (close_on_eof_ && exchange_ != nullptr) {
    end_endless();
  }
}

/// An endless answer would hold the drain up: it ends properly, and its
/// handler hears that there is no more use for it.
void connection::end_endless() {
  auto self = shared_from_this();
  auto closed = std::exchange(closed_, nullptr);
  end();
  if (closed)
    closed();
}

} // namespace weir::http
