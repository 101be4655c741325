#include "adapters/libp2p/circuit/hole_punch.hpp"

#include "adapters/libp2p/core/transport_address.hpp"

namespace weir::libp2p::circuit {

namespace {

constexpr milliseconds punch_probe_interval{200};
constexpr std::size_t max_tcp_redials = 5;

} // namespace

hole_punch::hole_punch(loop::uv_loop& loop, options chosen)
    : options_{std::move(chosen)}, timer_{loop}, probe_timer_{loop} {}

std::vector<multiaddr> hole_punch::usable(const std::vector<multiaddr>& addresses, bool for_punching) const {
  peer_info out;
  for (const auto& address : addresses)
    if (out.addresses.size() < max_addresses && endpoint_of(address) && in_scope(address, options_.scope)
        && (!for_punching || transport_of(address) != transport_kind::websocket))
      out.add(address);
  return out.addresses;
}

void hole_punch::initiate(const std::vector<multiaddr>& addresses) {
  const auto direct = usable(addresses, false);
  timer_.start(direct.empty() ? milliseconds{1} : options_.interval, [this] { start_round(); });
  for (const auto& address : direct)
    options_.dial(address, direct_dial::ordinary);
}

void hole_punch::start_round() {
  probe_timer_.stop();
  if (++rounds_ > max_rounds)
    return give_up(fail(errc::unreachable, "The peer is behind a NAT, and hole punching failed."));
  options_.open_stream([weak = weak_from_this()](const result<stream_ptr>& out) {
    if (const auto self = weak.lock())
      out ? self->exchange(*out) : self->give_up(out.error());
  });
}

void hole_punch::exchange(const stream_ptr& out) {
  using clock = std::chrono::steady_clock;
  out->write_message(encode_punch({false, usable(options_.own_addresses(), true)}));
  expect(out, false, [out, sent = clock::now()](hole_punch& self, const punch_message& answer) {
    out->write_message(encode_punch({true}));
    // The peer dials when the SYNC arrives, which takes half a round trip.
    self.timer_.start(std::chrono::ceil<milliseconds>((clock::now() - sent) / 2),
                      [&self, addresses = self.usable(answer.addresses, true)] { self.punch(addresses); });
  });
}

void hole_punch::punch(const std::vector<multiaddr>& addresses) {
  timer_.start(options_.interval, [this] { start_round(); });
  dial_repeatedly(addresses, direct_dial::punch_as_server);
}

/// A NAT may answer a SYN with a reset until its own host has sent one, so TCP is dialed again.
void hole_punch::dial_repeatedly(const std::vector<multiaddr>& addresses, direct_dial how) {
  repeats_ = 0;
  probe_timer_.start(
      punch_probe_interval,
      [this, addresses, how] {
        ++repeats_;
        for (const auto& address : addresses)
          if (transport_of(address) == transport_kind::quic ? how == direct_dial::punch_as_server
                                                            : repeats_ <= max_tcp_redials)
            options_.dial(address, how);
      },
      punch_probe_interval);
  for (const auto& address : addresses)
    options_.dial(address, how);
}

void hole_punch::respond(const stream_ptr& in) {
  if (++rounds_ > max_rounds)
    return in->reset();
  expect(in, false, [in](hole_punch& self, const punch_message& offer) {
    in->write_message(encode_punch({false, self.usable(self.options_.own_addresses(), true)}));
    self.expect(in, true, [addresses = self.usable(offer.addresses, true)](hole_punch& same, const punch_message&) {
      same.dial_repeatedly(addresses, direct_dial::punch_as_client);
    });
  });
}

void hole_punch::expect(const stream_ptr& in, bool is_sync, step next) {
  in->read_message(max_message_size, options_.timeout,
                   [in, is_sync, next = std::move(next), weak = weak_from_this()](const auto& read) {
                     const auto self = weak.lock();
                     if (!self)
                       return;
                     const auto message = decode_punch(read && *read ? bytes_view{**read} : bytes_view{});
                     if (message && message->is_sync == is_sync)
                       next(*self, *message);
                     else
                       self->give_up(fail(errc::unreachable, "The peer broke off hole punching.", in->peer().text()));
                   });
}

void hole_punch::give_up(const error& reason) {
  const auto self = shared_from_this(); // the handler may release this object
  options_.on_failed(reason);
}

} // namespace weir::libp2p::circuit
