#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/transport/yamux.hpp"

#include <algorithm>

namespace weir::libp2p::yamux {

namespace {

std::uint32_t big_endian(bytes_view data) {
  std::uint32_t value = 0;
  for (auto byte : data)
    value = value << 8 | byte;
  return value;
}

error violation(const char* what) {
  return fail(errc::protocol, std::string{"The peer broke the yamux protocol: "} + what + ".");
}

} // namespace

void put_header(bytes& out, frame_type type, unsigned flags, std::uint32_t stream_id, std::size_t length) {
  append(out, bytes{0, static_cast<std::uint8_t>(type), 0, static_cast<std::uint8_t>(flags)});
  for (auto value : {stream_id, static_cast<std::uint32_t>(length)})
    for (int shift = 24; shift >= 0; shift -= 8)
      out.push_back(static_cast<std::uint8_t>(value >> shift));
}

status session::receive(bytes_view in) {
  while (!in.empty() && !closed_) {
    if (frame_remaining_ > 0) {
      auto part = in.first(std::min(in.size(), frame_remaining_));
      in = in.subspan(part.size());
      frame_remaining_ -= part.size();
      last_used_ = loop_.now();
      if (auto target = target_)
        target->on_data(part);
    } else if (fill_to(header_, header_size, in)) {
      WEIR_CHECK(begin_frame());
      header_.clear();
    } else {
      break;
    }
    if (frame_remaining_ == 0)
      end_frame();
    if (control_.size() > max_control_bytes)
      return violation("it does not read the answers to its frames");
  }
  return {};
}

std::span<std::uint8_t> session::input_room(std::size_t max_size) {
  return target_ ? target_->input_room(std::min(max_size, frame_remaining_)) : std::span<std::uint8_t>{};
}

status session::begin_frame() {
  bytes_view header{header_};
  if (header[0] != 0 || header[1] > static_cast<std::uint8_t>(frame_type::go_away))
    return violation("unknown frame version or type");
  auto type = static_cast<frame_type>(header[1]);
  auto id = big_endian(header.subspan(4, 4)), length = big_endian(header.subspan(8, 4));
  frame_flags_ = big_endian(header.subspan(2, 2));
  if (type == frame_type::go_away) {
    peer_leaving_ = true;
    return {};
  }
  if (type == frame_type::ping) {
    if ((frame_flags_ & syn) != 0)
      send_control(frame_type::ping, ack, 0, length);
    else if (auto pinged = streams_.find(length); pinged != streams_.end())
      pinged->second->on_pong();
    return {};
  }
  if ((frame_flags_ & syn) != 0)
    WEIR_CHECK(accept(id));
  if (auto found = streams_.find(id); found != streams_.end())
    target_ = found->second;
  if (type == frame_type::window_update) {
    if (target_ && (frame_flags_ & rst) == 0) // with RST, the length is an error code
      target_->on_window_update(length);
    return {};
  }
  if (length > (target_ ? target_->receive_credit_ : initial_window + max_window_growth))
    return violation("a frame exceeds the receive window");
  if (target_)
    target_->receive_credit_ -= length;
  frame_remaining_ = length;
  return {};
}

status session::accept(std::uint32_t id) {
  if (id == 0 || !is_inbound(id) || streams_.contains(id))
    return violation("a new stream has an invalid id");
  if (inbound_ >= options_.max_streams) {
    send_control(frame_type::window_update, rst, id, 0);
    return {};
  }
  ++inbound_;
  auto opened = streams_[id] = std::make_shared<muxed_stream>(*this, id);
  if (!opened->reserve(transport_stream::stream_overhead))
    return {};
  send_control(frame_type::window_update, ack, id, 0);
  options_.on_stream(opened);
  return {};
}

void session::end_frame() {
  auto target = std::exchange(target_, nullptr);
  if (target && (frame_flags_ & rst) != 0)
    target->terminate(fail(errc::unreachable, "The peer reset the stream.", options_.peer.text()));
  else if (target && (frame_flags_ & fin) != 0)
    target->on_fin();
}

void session::produce(bytes& out, std::size_t max_size) {
  produce_to([&out](bytes_view part) { append(out, part); }, max_size - std::min(max_size, out.size()));
}

void session::produce_to(const output_sink& out, std::size_t max_size) {
  std::size_t size = 0;
  const output_sink counted = [&](bytes_view part) {
    size += part.size();
    out(part);
  };
  counted(control_); // first, because a stream's SYN must precede its data
  control_.clear();
  while (!ready_.empty() && size < max_size) {
    auto found = streams_.find(ready_.front());
    ready_.pop_front();
    if (found == streams_.end())
      continue;
    auto next = found->second;
    next->scheduled_ = next->produce(counted);
    if (next->scheduled_)
      ready_.push_back(next->id_);
  }
}

result<std::shared_ptr<muxed_stream>> session::open() {
  auto id = 2 * opened_ + (options_.dialer ? 1 : 2);
  if (closed_ || peer_leaving_ || id > UINT32_MAX)
    return fail(errc::unreachable, "The connection to the peer accepts no new streams.", options_.peer.text());
  if (streams_.size() - inbound_ >= options_.max_streams)
    return fail(errc::overloaded, "Too many streams to the peer are open.", options_.peer.text(),
                std::to_string(options_.max_streams));
  ++opened_;
  last_used_ = loop_.now();
  auto opened = std::make_shared<muxed_stream>(*this, static_cast<std::uint32_t>(id));
  streams_[opened->id_] = opened;
  send_control(frame_type::window_update, syn, opened->id_, 0);
  return opened;
}

void session::close(const error& reason) {
  closed_ = true;
  target_ = nullptr;
  while (!streams_.empty()) {
    auto next = streams_.begin()->second;
    next->terminate(reason);
  }
}

void session::send_control(frame_type type, unsigned flags, std::uint32_t id, std::size_t length) {
  if (closed_)
    return;
  put_header(control_, type, flags, id, length);
  options_.on_output();
}

void session::schedule(muxed_stream& ready) {
  if (std::exchange(ready.scheduled_, true))
    return;
  ready_.push_back(ready.id_);
  options_.on_output();
}

void session::remove(muxed_stream& ended) {
  if (is_inbound(ended.id_))
    --inbound_;
  if (ended.scheduled_)
    std::erase(ready_, ended.id_);
  window_growth_ -= ended.window_ - initial_window;
  streams_.erase(ended.id_);
}

} // namespace weir::libp2p::yamux
