#include "adapters/libp2p/core/spare_buffers.hpp"
#include "adapters/libp2p/transport/yamux.hpp"

#include <algorithm>

namespace weir::libp2p::yamux {

muxed_stream::muxed_stream(session& owner, std::uint32_t id)
    : transport_stream{owner.loop_, owner.options_.budget, owner.options_.peer, owner.options_.stall_timeout},
      session_{&owner}, id_{id} {}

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

void muxed_stream::when_drained(std::size_t max_queued, handler<void> done) {
  await_drained(max_queued, std::move(done));
}

void muxed_stream::on_data(bytes_view data) {
  if (!session_ || input_ended_)
    return;
  if (gate_ == fin_gate::needs_ping)
    gate_ = fin_gate::open;
  buffer_input(data);
  deliver();
}

void muxed_stream::on_fin() {
  if (!session_)
    return;
  input_ended_ = true;
  deliver();
  detach_if_closed();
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

bool muxed_stream::produce(const output_sink& out) {
  const auto send_header = [&out](frame_type type, unsigned flags, std::uint32_t stream_id, std::size_t length) {
    bytes header;
    header.reserve(header_size);
    put_header(header, type, flags, stream_id, length);
    out(header);
  };
  auto size = std::min({queued_, max_frame_data, static_cast<std::size_t>(send_credit_)});
  if (write_closed_ && queued_ == 0 && gate_ == fin_gate::needs_ping) {
    send_header(frame_type::ping, syn, 0, id_);
    gate_ = fin_gate::awaits_pong;
  }
  bool last = write_closed_ && !fin_sent_ && size == queued_ && gate_ == fin_gate::open;
  if (size == 0 && !last)
    return false;
  send_header(size > 0 ? frame_type::data : frame_type::window_update, last ? fin : 0, id_, size);
  queued_ -= size;
  send_credit_ -= size;
  session_->last_used_ = session_->loop_.now();
  while (size > 0) {
    const auto count = std::min(size, outbox_.front().size() - outbox_sent_);
    out(bytes_view{outbox_.front()}.subspan(outbox_sent_, count));
    size -= count;
    outbox_sent_ += count;
    if (outbox_sent_ == outbox_.front().size()) {
      outbox_sent_ = 0;
      release(outbox_.front().size() + write_overhead);
      spare_buffers::shared().put(std::move(outbox_.front()));
      outbox_.pop_front();
    }
  }
  fin_sent_ = fin_sent_ || last;
  watch_writes();
  notify_drained();
  detach_if_closed();
  return queued_ > 0 ? send_credit_ > 0 : write_closed_ && gate_ == fin_gate::needs_ping;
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

void muxed_stream::detach_if_closed() {
  if (session_ && fin_sent_ && input_ended_)
    detach();
}

void muxed_stream::send_reset() {
  session_->send_control(frame_type::window_update, rst, id_, 0);
}

void muxed_stream::on_detached() {
  for (const auto& unsent : std::exchange(outbox_, {}))
    release(unsent.size() + write_overhead);
  std::exchange(session_, nullptr)->remove(*this);
}

} // namespace weir::libp2p::yamux
