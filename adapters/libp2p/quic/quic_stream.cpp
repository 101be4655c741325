#include "adapters/libp2p/quic/quic_stream.hpp"

#include "adapters/libp2p/quic/session.hpp"

#include <algorithm>

namespace weir::libp2p::quic {

quic_stream::quic_stream(session& owner, std::int64_t id)
    : transport_stream{owner.loop_, owner.budget_, owner.link_.peer(), owner.link_.settings().stall_timeout},
      session_{owner}, id_{id} {}

void quic_stream::read_some(std::size_t max_size, milliseconds timeout, read_handler done) {
  start_read(max_size, false, timeout, std::move(done));
}

void quic_stream::read_message(std::size_t max_size, milliseconds timeout, read_handler done) {
  start_read(max_size, true, timeout, std::move(done));
}

void quic_stream::when_drained(std::size_t max_queued, handler<void> done) {
  await_drained(max_queued, std::move(done));
}

void quic_stream::on_data(bytes_view data, bool is_last) {
  if (attached())
    buffer_input(data);
  if (attached() && is_last) // The input may have exceeded the memory limit.
    input_ended_ = true;
}

/// The window doubles whenever a whole window has been consumed.
void quic_stream::grant(std::size_t consumed) {
  if (!attached() || input_ended_ || consumed == 0)
    return;
  auto credit = consumed;
  consumed_at_size_ += consumed;
  if (consumed_at_size_ >= window_ && session_.window_growth_ + window_ <= max_stream_window_growth) {
    session_.window_growth_ += window_;
    credit += window_;
    window_ *= 2;
    consumed_at_size_ = 0;
  }
  ngtcp2_conn_extend_max_stream_offset(session_.quic_, id_, credit);
  session_.flush_later();
}

void quic_stream::write(bytes data) {
  if (!writable() || data.empty() || !reserve(data.size() + write_overhead))
    return;
  session_.last_used_ = session_.loop_.now();
  const bool was_empty = queued_ == 0;
  queued_ += data.size();
  outbox_.push_back(std::move(data));
  if (was_empty)
    watch_writes();
  session_.schedule(*this);
}

void quic_stream::close_write() {
  if (!writable())
    return;
  write_closed_ = true;
  session_.schedule(*this);
}

quic_stream::unsent_parts quic_stream::peek_unsent(std::span<ngtcp2_vec> parts) {
  const auto count = std::min(parts.size(), outbox_.size() - unsent_index_);
  for (std::size_t i = 0; i < count; ++i) {
    auto& buffer = outbox_[unsent_index_ + i];
    const auto offset = i == 0 ? unsent_offset_ : 0;
    parts[i] = {buffer.data() + offset, buffer.size() - offset};
  }
  return {count, write_closed_ && unsent_index_ + count == outbox_.size()};
}

void quic_stream::on_sent(std::size_t size, bool is_last) {
  if (!attached())
    return;
  queued_ -= size;
  unsent_offset_ += size;
  while (unsent_index_ < outbox_.size() && unsent_offset_ >= outbox_[unsent_index_].size())
    unsent_offset_ -= outbox_[unsent_index_++].size();
  output_ended_ = is_last && queued_ == 0;
  watch_writes();
  notify_drained();
}

void quic_stream::on_acknowledged(std::size_t size) {
  acknowledged_ += size;
  while (unsent_index_ > 0 && acknowledged_ >= outbox_.front().size()) {
    acknowledged_ -= outbox_.front().size();
    release(outbox_.front().size() + write_overhead);
    outbox_.pop_front();
    --unsent_index_;
  }
}

void quic_stream::on_output_refused() {
  if (queued_ > 0)
    write_failure_ = fail(errc::unreachable, "The peer stopped reading the stream.", peer_.text());
  write_closed_ = output_ended_ = true;
  queued_ = 0;
  watch_writes();
  notify_drained();
}

void quic_stream::reset() {
  abort(fail(errc::cancelled, "The stream was reset locally."));
}

void quic_stream::send_reset() {
  ngtcp2_conn_shutdown_stream(session_.quic_, 0, id_, 0);
  session_.flush_later();
}

void quic_stream::on_reset() {
  if (attached())
    ngtcp2_conn_shutdown_stream_write(session_.quic_, 0, id_, 0);
  terminate(fail(errc::unreachable, "The peer reset the stream.", peer_.text()));
}

void quic_stream::on_closed() {
  if (attached() && input_ended_ && output_ended_)
    detach();
  else if (attached())
    terminate(fail(errc::unreachable, "The peer closed the stream.", peer_.text()));
  for (const auto& buffer : std::exchange(outbox_, {}))
    release(buffer.size() + write_overhead);
}

void quic_stream::on_detached() {
  session_.window_growth_ -= window_ - initial_stream_window;
}

} // namespace weir::libp2p::quic
