#include "adapters/libp2p/reachability/dial_back.hpp"

#include "adapters/libp2p/reachability/autonat_message.hpp"

namespace weir::libp2p {

namespace {

/// Runs on the dialer's loop.
void send_dial_back_nonce(host& dialer, const peer_id& peer, std::uint64_t nonce, milliseconds timeout,
                          const std::function<void(bool)>& done) {
  dialer.open_stream(peer, {autonat_dial_back_protocol}, [nonce, timeout, done](const result<stream_ptr>& opened) {
    if (!opened)
      return done(false);
    (*opened)->write_message(encode_dial_back(nonce));
    (*opened)->close_write();
    (*opened)->read_some(1, timeout, [done, kept = *opened](const auto& reply) { done(reply && *reply); });
  });
}

} // namespace

status dial_back::start_dialer() {
  if (dialer_)
    return {};
  WEIR_TRY(const auto key, identity::generate());
  host_options options;
  options.limits.dial_timeout = options.limits.handshake_timeout = options.limits.negotiation_timeout = timeout_;
  options.limits.max_streams = 16;
  options.limits.max_memory = max_tests << 20U;
  WEIR_TRY(dialer_, host::start(key, std::move(options)));
  return {};
}

void dial_back::test(peer_info peer, std::optional<std::uint64_t> nonce, handler<outcome> done) {
  auto& loop = owner_.event_loop();
  const bool is_busy = running_->size() >= max_tests || running_->contains(peer.id);
  const auto ready = is_busy ? status{fail(errc::overloaded, "Too many peers are being dialed back.")} : start_dialer();
  if (!ready) {
    loop.wake([alive = std::weak_ptr{running_}, done = std::move(done), reason = ready.error()] {
      if (!alive.expired())
        done(reason);
    });
    return;
  }
  running_->emplace(peer.id, std::move(done));
  std::erase_if(peer.addresses, has_relay_part);
  // These run on the dialer's loop, which ends before the owner's.
  auto finish = [&loop, &dialer = *dialer_, weak = std::weak_ptr{running_},
                 id = peer.id](const result<outcome>& found) {
    dialer.disconnect(id);
    loop.wake([weak, id, found] {
      if (const auto running = weak.lock())
        running->extract(id).mapped()(found);
    });
  };
  auto on_dialed = [&dialer = *dialer_, id = peer.id, nonce, timeout = timeout_, finish](const status& connected) {
    if (!connected)
      return finish(connected.error());
    const auto link = dialer.status_of(id);
    if (!link)
      return finish(fail(errc::unreachable, "The peer closed the connection.", id.text()));
    if (!nonce)
      return finish(outcome{link->remote});
    send_dial_back_nonce(dialer, id, *nonce, timeout, [finish, address = link->remote](bool is_delivered) {
      finish(outcome{address, is_delivered});
    });
  };
  dialer_->connect(peer, scope_, on_dialed);
}

} // namespace weir::libp2p
