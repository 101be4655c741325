#include "adapters/libp2p/transport/connection.hpp"

#include "adapters/libp2p/transport/noise.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t flush_batch_size = 192 << 10;
constexpr int flush_batches_per_turn = 4; ///< then the other connections get a turn
/// Stream data is produced only while the socket has no queue, so a longer queue consists of unread TLS replies.
constexpr std::size_t max_socket_queue = 1 << 20;

} // namespace

connection::connection(loop::uv_loop& loop, connection_owner& owner, const connection_owner::settings& settings,
                       multiaddr remote)
    : loop_{loop}, owner_{owner}, settings_{settings}, remote_{std::move(remote)}, timer_{std::in_place, loop} {}

void connection::dial(const peer_id& expected) {
  peer_ = expected;
  outbound_ = true;
  socket_ = std::make_unique<tcp_socket>(loop_);
  if (connect_timeout_)
    timer_->start(*connect_timeout_,
                  [this] { close(fail(errc::timeout, "Connecting to the peer timed out.", remote_.text())); });
  else
    start_deadline();
  check(socket_->connect(remote_, [this](const status& connected) {
    if (connected && connect_timeout_)
      start_deadline();
    check(connected ? begin_upgrade() : connected);
  }));
}

void connection::accept(std::unique_ptr<tcp_socket> socket) {
  socket_ = std::move(socket);
  start_deadline();
  check(begin_upgrade());
}

void connection::start_deadline() {
  timer_->start(settings_.handshake_timeout,
                [this] { close(fail(errc::timeout, "The handshake with the peer timed out.", remote_.text())); });
}

negotiation connection::negotiate(const std::vector<std::string>& protocols) const {
  if (outbound_)
    return negotiation::dialer(protocols);
  return negotiation::listener(
      [protocols](const std::string& name) { return std::ranges::find(protocols, name) != protocols.end(); });
}

status connection::begin_upgrade() {
  auto on_data = [this](bytes_view in) {
    auto self = shared_from_this();
    received_ += in.size();
    silent_intervals_ = 0;
    check(on_wire(in));
    if (!closed_)
      check(transmit(std::exchange(replies_, {})));
  };
  WEIR_CHECK(socket_->start_reading({on_data, [this] { flush_later(); }, [this](const error& end) { close(end); }}));
  negotiation_ = negotiate(settings_.security);
  return transmit(negotiation_->greeting());
}

status connection::on_wire(bytes_view in) {
  if (!channel_) {
    WEIR_CHECK(negotiation_->feed(in, replies_));
    if (!negotiation_->done())
      return {};
    security_ = negotiation_->selected();
    negotiation_.reset();
    channel_ = security_ == tls_protocol ? settings_.tls.make_channel(outbound_, peer_)
                                         : make_noise_channel(settings_.self, outbound_, peer_);
    WEIR_CHECK(channel_->start(replies_));
  }
  WEIR_CHECK(channel_->receive(in, replies_, [this](bytes_view plaintext) { return on_plaintext(plaintext); }));
  return channel_->established() ? on_plaintext({}) : status{};
}

status connection::on_plaintext(bytes_view in) {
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

status connection::start_muxer() {
  peer_ = channel_->remote();
  WEIR_TRY(auto budget, owner_.admit(*this));
  muxer_ = std::make_unique<yamux::session>(
      loop_,
      yamux::session_options{peer_, outbound_, settings_.max_streams, settings_.stall_timeout, std::move(budget),
                             [this](const auto& opened) { owner_.on_stream(opened); }, [this] { flush_later(); }});
  timer_->start(
      settings_.keepalive_interval, [this] { keep_alive(); }, settings_.keepalive_interval);
  owner_.on_ready(*this);
  return {};
}

/// Pings after one whole interval without input, and gives up after another.
void connection::keep_alive() {
  if (++silent_intervals_ == 2)
    muxer_->ping();
  else if (silent_intervals_ > 2)
    close(fail(errc::timeout, "The peer does not answer keep-alive pings.", peer_.text()));
}

void connection::flush_later() {
  if (!muxer_ || closed_ || std::exchange(flush_pending_, true))
    return;
  loop_.wake([self = shared_from_this()] {
    self->flush_pending_ = false;
    if (!self->closed_)
      self->check(self->flush());
  });
}

status connection::flush() {
  thread_local bytes plaintext, wire;
  for (int i = 0; i < flush_batches_per_turn; ++i) {
    if (socket_->queued() > 0)
      return {};
    plaintext.clear();
    wire.clear();
    muxer_->produce(plaintext, flush_batch_size);
    if (plaintext.empty())
      return {};
    WEIR_CHECK(channel_->send(plaintext, wire));
    WEIR_CHECK(transmit(wire));
  }
  flush_later();
  return {};
}

status connection::transmit(bytes_view wire) {
  if (socket_->queued() > max_socket_queue)
    return fail(errc::overloaded, "The peer does not read from the connection.", peer_.text());
  sent_ += wire.size();
  return socket_->write(wire);
}

void connection::check(const status& outcome) {
  if (!outcome)
    close(outcome.error());
}

void connection::close(const error& reason) {
  if (std::exchange(closed_, true))
    return;
  auto self = shared_from_this();
  socket_.reset();
  timer_.reset();
  if (muxer_)
    muxer_->close(reason);
  owner_.on_closed(*this, reason);
}

} // namespace weir::libp2p
