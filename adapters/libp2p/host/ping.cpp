#include "adapters/libp2p/host/ping.hpp"

#include "adapters/libp2p/core/keys.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t ping_size = 32;

void expect_echo(const stream_ptr& peer, milliseconds timeout, const bytes& rest, const handler<void>& done) {
  peer->read_some(rest.size(), timeout, [peer, timeout, rest, done](const result<std::optional<bytes>>& echo) {
    if (!echo)
      return done(echo.error());
    if (!*echo || !std::ranges::equal(**echo, bytes_view{rest}.first((*echo)->size())))
      return done(fail(errc::protocol, "The peer did not echo the ping.", peer->peer().text()));
    if ((*echo)->size() == rest.size())
      return done({});
    expect_echo(peer, timeout, to_bytes(bytes_view{rest}.subspan((*echo)->size())), done);
  });
}

} // namespace

void serve_ping(const stream_ptr& peer, milliseconds timeout) {
  peer->read_some(ping_size, timeout, [peer, timeout](result<std::optional<bytes>> data) {
    if (!data || !*data)
      return;
    peer->write(**std::move(data));
    peer->when_drained(0, [peer, timeout](const status& sent) {
      if (sent)
        serve_ping(peer, timeout);
    });
  });
}

void send_ping(const stream_ptr& peer, milliseconds timeout, handler<std::chrono::microseconds> done) {
  using clock = std::chrono::steady_clock;
  bytes payload(ping_size);
  if (auto filled = random_bytes(payload); !filled)
    return done(filled.error());
  peer->write(payload);
  expect_echo(peer, timeout, payload, [done = std::move(done), start = clock::now()](const status& echoed) {
    if (echoed)
      done(std::chrono::duration_cast<std::chrono::microseconds>(clock::now() - start));
    else
      done(echoed.error());
  });
}

} // namespace weir::libp2p
