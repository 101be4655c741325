#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/transport/yamux.hpp"
#include "messages/types/varint.hpp"

#include <algorithm>

namespace weir::libp2p {

void stream::write_message(bytes message) {
  bytes prefix;
  put_varint(prefix, message.size());
  write(std::move(prefix));
  write(std::move(message));
}

namespace yamux {

namespace {

/// Charged for each queued write on top of its bytes, so that tiny writes cannot evade the memory limit.
constexpr std::size_t write_overhead = 64;

} // namespace

muxed_stream::muxed_stream(session& owner, std::uint32_t id)
    : session_{&owner}, loop_{owner.loop_}, budget_{owner.options_.budget}, peer_{owner.options_.peer}, id_{id},
      read_timer_{std::in_place, loop_}, write_timer_{std::in_place, loop_} {}

muxed_stream::~muxed_stream() {
  budget_->release(reserved_);
}

stream_ptr muxed_stream::make_handle() {
  return stream_ptr{this, [self = shared_from_this()](stream*) mutable { std::exchange(self, nullptr)->abandon(); }};
}

void muxed_stream::set_protocol(std::string name) {
  protocol_ = std::move(name);
  if (session_ && session_->is_inbound(id_) && buffered().empty() && !input_ended_)
    gate_ = fin_gate::needs_ping;
}

void muxed_stream::on_pong() {
  if (!session_ || gate_ != fin_gate::awaits_pong)
    return;
  gate_ = fin_gate::open;
  session_->schedule(*this);
}

void muxed_stream::read_some(std::size_t max_size, milliseconds timeout, read_handler done) {
  start_read(max_size, false, timeout, std::move(done));
}

void muxed_stream::read_message(std::size_t max_size, milliseconds timeout, read_handler done) {
  start_read(max_size, true, timeout, std::move(done));
}

void muxed_stream::start_read(std::size_t max_size, bool framed, milliseconds timeout, read_handler done) {
  if (reader_) {
    loop_.wake([done = std::move(done)] { done(fail(errc::precondition, "The stream has a pending read already.")); });
    return;
  }
  reader_ = std::move(done);
  read_max_ = max_size;
  read_framed_ = framed;
  read_timed_ = timeout != no_timeout;
  if (session_ && read_timed_)
    read_timer_->start(timeout,
                       [this] { abort(fail(errc::timeout, "The peer did not answer in time.", peer_.text())); });
  if (!buffered().empty() || input_ended_ || failure_)
    deliver_later();
}

void muxed_stream::deliver_later() {
  if (reader_ && !delivering_)
    loop_.wake([self = shared_from_this()] { self->deliver(); });
}

void muxed_stream::deliver() {
  if (std::exchange(delivering_, true))
    return;
  auto self = shared_from_this();
  while (reader_) {
    auto outcome = try_read();
    if (!outcome) {
      watch_reads();
      break;
    }
    if (session_)
      read_timer_->stop();
    std::exchange(reader_, nullptr)(std::move(*outcome));
  }
  delivering_ = false;
}

std::optional<result<std::optional<bytes>>> muxed_stream::try_read() {
  using outcome = result<std::optional<bytes>>;
  auto refuse = [this](const error& reason) {
    abort(reason);
    return outcome{reason};
  };
  if (failure_ && !input_ended_)
    return outcome{*failure_};
  auto in = buffered();
  if (in.empty() && !message_size_)
    return input_ended_ ? std::optional{outcome{std::optional<bytes>{}}} : std::nullopt;
  if (!read_framed_) {
    auto part = to_bytes(in.first(std::min(in.size(), read_max_)));
    consume(part.size());
    return outcome{std::move(part)};
  }
  auto available = in.size();
  if (!message_size_) {
    auto size = take_varint(in, multiformats_varint_max);
    if (!size && !input_ended_ && in.size() < multiformats_varint_max)
      return std::nullopt;
    if (!size)
      return refuse(fail(errc::protocol, "The peer sent an invalid message length.", peer_.text()));
    if (*size > read_max_)
      return refuse(
          fail(errc::too_large, "The peer's message is too large.", std::to_string(*size), std::to_string(read_max_)));
    if (!reserve(*size))
      return outcome{*failure_};
    message_size_ = size;
    message_.reserve(*size);
  }
  bool complete = fill_to(message_, *message_size_, in);
  consume(available - in.size());
  if (!complete && input_ended_)
    return refuse(fail(errc::protocol, "The peer closed the stream inside a message.", peer_.text()));
  if (!complete)
    return std::nullopt;
  release(*std::exchange(message_size_, std::nullopt));
  return outcome{std::exchange(message_, {})};
}

/// A read without a timeout may wait forever for a message to begin, but not for its remainder.
void muxed_stream::watch_reads() {
  if (session_ && !read_timed_ && (message_size_ || !buffered().empty()))
    read_timer_->start(session_->options_.stall_timeout,
                       [this] { abort(fail(errc::timeout, "The peer stalled inside a message.", peer_.text())); });
}

void muxed_stream::on_data(bytes_view data) {
  if (!session_ || input_ended_)
    return;
  if (gate_ == fin_gate::needs_ping)
    gate_ = fin_gate::open;
  auto size = data.size();
  if (abandoned_)
    return grant(size);
  if (message_size_ && buffered().empty()) { // bulk data bypasses the inbox
    fill_to(message_, *message_size_, data);
    grant(size - data.size());
  }
  if (!reserve(data.size()))
    return;
  append(inbox_, data);
  deliver();
}

void muxed_stream::on_fin() {
  if (!session_)
    return;
  input_ended_ = true;
  deliver();
  detach_if_closed();
}

void muxed_stream::consume(std::size_t size) {
  inbox_read_ += size;
  if (inbox_read_ >= inbox_.size() - inbox_read_) { // also returns the capacity
    inbox_ = to_bytes(buffered());
    inbox_read_ = 0;
  }
  release(size);
  grant(size);
}

/// Returns credit to the peer. The window doubles whenever a whole window has been consumed.
void muxed_stream::grant(std::size_t consumed) {
  unacknowledged_ += consumed;
  consumed_at_size_ += consumed;
  if (!session_ || input_ended_ || unacknowledged_ < window_ / 4)
    return;
  if (consumed_at_size_ >= window_ && session_->window_growth_ + window_ <= max_window_growth) {
    session_->window_growth_ += window_;
    unacknowledged_ += window_;
    window_ *= 2;
    consumed_at_size_ = 0;
  }
  receive_credit_ += unacknowledged_;
  session_->send_control(frame_type::window_update, 0, id_, std::exchange(unacknowledged_, 0));
}

bool muxed_stream::reserve(std::size_t size) {
  if (!budget_->reserve(size)) {
    abort(fail(errc::overloaded, "The stream exceeds the memory limit for the peer.", peer_.text()));
    return false;
  }
  reserved_ += size;
  return true;
}

void muxed_stream::release(std::size_t size) {
  reserved_ -= size;
  budget_->release(size);
}

void muxed_stream::write(bytes data) {
  if (!writable() || data.empty() || !reserve(data.size() + write_overhead))
    return;
  queued_ += data.size();
  outbox_.push_back(std::move(data));
  if (outbox_.size() == 1)
    watch_writes();
  session_->schedule(*this);
}

void muxed_stream::on_window_update(std::uint32_t delta) {
  send_credit_ += delta;
  if (session_ && queued_ > 0)
    session_->schedule(*this);
}

bool muxed_stream::produce(bytes& out) {
  auto size = std::min({queued_, max_frame_data, static_cast<std::size_t>(send_credit_)});
  if (write_closed_ && queued_ == 0 && gate_ == fin_gate::needs_ping) {
    put_header(out, frame_type::ping, syn, 0, id_);
    gate_ = fin_gate::awaits_pong;
  }
  bool last = write_closed_ && !fin_sent_ && size == queued_ && gate_ == fin_gate::open;
  if (size == 0 && !last)
    return false;
  put_header(out, size > 0 ? frame_type::data : frame_type::window_update, last ? fin : 0, id_, size);
  queued_ -= size;
  send_credit_ -= size;
  for (auto end = out.size() + size; out.size() < end;) {
    auto rest = bytes_view{outbox_.front()}.subspan(outbox_sent_);
    fill_to(out, end, rest);
    outbox_sent_ = rest.empty() ? 0 : outbox_.front().size() - rest.size();
    if (rest.empty()) {
      release(outbox_.front().size() + write_overhead);
      outbox_.pop_front();
    }
  }
  fin_sent_ = fin_sent_ || last;
  watch_writes();
  notify_drained();
  detach_if_closed();
  return queued_ > 0 ? send_credit_ > 0 : write_closed_ && gate_ == fin_gate::needs_ping;
}

/// Limits how long the peer may leave data unread, or leave a released stream open.
void muxed_stream::watch_writes() {
  if (queued_ == 0 && !abandoned_)
    return write_timer_->stop();
  write_timer_->start(session_->options_.stall_timeout,
                      [this] { abort(fail(errc::timeout, "The peer stopped reading the stream.", peer_.text())); });
}

void muxed_stream::when_drained(std::size_t max_queued, handler<void> done) {
  drain_level_ = max_queued;
  on_drained_ = std::move(done);
  notify_drained();
}

void muxed_stream::notify_drained() {
  if (on_drained_ && (queued_ <= drain_level_ || failure_))
    loop_.wake([done = std::exchange(on_drained_, nullptr), outcome = failure_ ? status{*failure_} : status{}] {
      done(outcome);
    });
}

void muxed_stream::close_write() {
  if (!writable())
    return;
  write_closed_ = true;
  session_->schedule(*this);
}

void muxed_stream::reset() {
  abort(fail(errc::cancelled, "The stream was reset locally."));
}

void muxed_stream::abandon() {
  if (reader_) // the owner of the handler is gone, or it would hold the stream
    return reset();
  abandoned_ = true;
  consume(buffered().size());
  close_write();
  if (session_)
    watch_writes();
}

void muxed_stream::abort(const error& reason) {
  input_ended_ = false; // discards buffered input
  failure_ = reason;
  if (session_)
    session_->send_control(frame_type::window_update, rst, id_, 0);
  terminate(reason);
}

/// Input that the peer completed with FIN stays readable.
void muxed_stream::terminate(const error& reason) {
  if (!session_)
    return;
  auto self = shared_from_this();
  failure_ = reason;
  for (const auto& unsent : std::exchange(outbox_, {}))
    release(unsent.size() + write_overhead);
  queued_ = 0;
  detach();
  notify_drained();
  deliver_later();
}

void muxed_stream::detach_if_closed() {
  if (session_ && fin_sent_ && input_ended_)
    detach();
}

void muxed_stream::detach() {
  read_timer_.reset();
  write_timer_.reset();
  std::exchange(session_, nullptr)->remove(*this);
}

} // namespace yamux
} // namespace weir::libp2p
