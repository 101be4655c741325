#include "adapters/libp2p/transport/upgraded_session.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/transport/noise.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t flush_batch_size = 192 << 10;
/// Smaller parts are copied together, so that they share a record of the secure channel.
constexpr std::size_t min_uncopied_part = 16 << 10;
constexpr int flush_batches_per_turn = 4; ///< then the other connections get a turn
/// Stream data is produced only while the pipe has no queue, so a longer queue consists of unread TLS replies.
constexpr std::size_t max_pipe_queue = 1 << 20;

} // namespace

upgraded_session::upgraded_session(connection& link, std::unique_ptr<byte_pipe> pipe, bool client)
    : link_{link}, loop_{link.event_loop()}, settings_{link.settings()}, client_{client}, pipe_{std::move(pipe)},
      timer_{std::in_place, loop_} {}

status upgraded_session::start() {
  if (!link_.outbound())
    return begin_upgrade();
  return pipe_->connect(link_.remote_address(), [this](const status& connected) {
    if (connected)
      link_.on_reached();
    check(connected ? begin_upgrade() : connected);
  });
}

negotiation upgraded_session::negotiate(const std::vector<std::string>& protocols) const {
  if (client_)
    return negotiation::dialer(protocols);
  return negotiation::listener(
      [protocols](const std::string& name) { return std::ranges::find(protocols, name) != protocols.end(); });
}

status upgraded_session::begin_upgrade() {
  auto on_data = [this](bytes_view in) {
    link_.count_received(in.size());
    silent_intervals_ = 0;
    check(on_wire(in));
    if (!closed_)
      check(transmit(std::exchange(replies_, {})));
  };
  WEIR_CHECK(
      pipe_->start_reading({on_data, [this] { flush_later(); }, [this](const error& end) { link_.close(end); }}));
  negotiation_ = negotiate(settings_.security);
  return transmit(negotiation_->greeting());
}

status upgraded_session::on_wire(bytes_view in) {
  if (!channel_) {
    WEIR_CHECK(negotiation_->feed(in, replies_));
    if (!negotiation_->done())
      return {};
    security_ = negotiation_->selected();
    negotiation_.reset();
    channel_ = security_ == tls_protocol ? settings_.tls.make_channel(client_, link_.peer())
                                         : make_noise_channel(settings_.self, client_, link_.peer());
    WEIR_CHECK(channel_->start(replies_));
  }
  WEIR_CHECK(channel_->receive(in, replies_, [this](bytes_view plaintext) { return on_plaintext(plaintext); }));
  return channel_->established() ? on_plaintext({}) : status{};
}

status upgraded_session::on_plaintext(bytes_view in) {
  if (closed_)
    return {};
  if (!muxer_ && !channel_->muxer_selected()) {
    bytes reply;
    if (!negotiation_) {
      negotiation_ = negotiate({std::string{yamux_protocol}});
      reply = negotiation_->greeting();
    }
    WEIR_CHECK(negotiation_->feed(in, reply));
    WEIR_CHECK(channel_->send(reply, replies_));
    if (!negotiation_->done())
      return {};
  }
  if (!muxer_)
    WEIR_CHECK(start_muxer());
  return muxer_->receive(in);
}

status upgraded_session::start_muxer() {
  WEIR_TRY(auto budget, link_.on_authenticated(channel_->remote(), security_));
  muxer_ = std::make_unique<yamux::session>(
      loop_,
      yamux::session_options{link_.peer(), client_, settings_.max_streams, settings_.stall_timeout, std::move(budget),
                             [this](const auto& opened) { link_.on_stream(opened); }, [this] { flush_later(); }});
  channel_->decrypt_into([this](std::size_t max_size) { return muxer_->input_room(max_size); });
  timer_->start(
      settings_.keepalive_interval, [this] { keep_alive(); }, settings_.keepalive_interval);
  link_.on_ready();
  return {};
}

/// Pings after one whole interval without input, and gives up after another.
void upgraded_session::keep_alive() {
  if (++silent_intervals_ == 2)
    muxer_->ping();
  else if (silent_intervals_ > 2)
    link_.close(fail(errc::timeout, "The peer does not answer keep-alive pings.", link_.peer().text()));
}

void upgraded_session::flush_later() {
  if (!muxer_ || closed_ || std::exchange(flush_pending_, true))
    return;
  loop_.wake([this, keep = link_.shared_from_this()] {
    flush_pending_ = false;
    if (!closed_)
      check(flush());
  });
}

status upgraded_session::encrypt_frames(bytes& wire) {
  thread_local bytes small_parts;
  status outcome;
  const auto encrypt = [&](bytes_view plaintext) {
    if (outcome)
      outcome = channel_->send(plaintext, wire);
  };
  const auto on_part = [&](bytes_view part) {
    if (part.size() < min_uncopied_part)
      return append(small_parts, part);
    encrypt(small_parts);
    small_parts.clear();
    encrypt(part);
  };
  small_parts.clear();
  muxer_->produce_to(on_part, flush_batch_size);
  encrypt(small_parts);
  return outcome;
}

status upgraded_session::flush() {
  thread_local bytes wire;
  for (int i = 0; i < flush_batches_per_turn; ++i) {
    if (pipe_->queued() > 0)
      return {};
    wire.clear();
    WEIR_CHECK(encrypt_frames(wire));
    if (wire.empty())
      return {};
    WEIR_CHECK(transmit(wire));
  }
  flush_later();
  return {};
}

status upgraded_session::transmit(bytes_view wire) {
  if (pipe_->queued() > max_pipe_queue)
    return fail(errc::overloaded, "The peer does not read from the connection.", link_.peer().text());
  link_.count_sent(wire.size());
  return pipe_->write(wire);
}

void upgraded_session::check(const status& outcome) {
  if (!outcome)
    link_.close(outcome.error());
}

result<std::shared_ptr<transport_stream>> upgraded_session::open_stream() {
  WEIR_TRY(auto opened, muxer_->open());
  return std::shared_ptr<transport_stream>{std::move(opened)};
}

void upgraded_session::close(const error& reason) {
  closed_ = true;
  pipe_.reset();
  timer_.reset();
  if (muxer_)
    muxer_->close(reason);
}

} // namespace weir::libp2p
