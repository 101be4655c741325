#pragma once
// Hosts on loopback, and blocking wrappers for their asynchronous operations.
#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/host/host.hpp"
#include "messages/types/varint.hpp"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <gtest/gtest.h>
#include <mutex>
#include <stdexcept>

namespace weir::libp2p::test {

/// Longer than any test, for timeouts that must not expire on a busy machine.
inline constexpr milliseconds never{600'000};

template <class T>
T must(result<T> outcome) {
  if (!outcome)
    throw std::runtime_error{to_string(outcome.error())};
  if constexpr (!std::is_void_v<T>)
    return *std::move(outcome);
}

template <class T>
errc code_of(const result<T>& outcome) {
  return outcome ? errc::none : outcome.error().code;
}

/// A queue from the loop thread to the test. Copies share their content.
template <class T>
class mailbox {
public:
  void operator()(T value) const {
    std::lock_guard lock{shared_->mutex};
    shared_->items.push_back(std::move(value));
    shared_->changed.notify_all();
  }
  T take() const {
    std::unique_lock lock{shared_->mutex};
    if (!shared_->changed.wait_for(lock, std::chrono::minutes{4}, [this] { return !shared_->items.empty(); }))
      throw std::runtime_error{"the awaited callback was not called"};
    auto value = std::move(shared_->items.front());
    shared_->items.pop_front();
    return value;
  }

private:
  struct state {
    std::mutex mutex;
    std::condition_variable changed;
    std::deque<T> items;
  };
  std::shared_ptr<state> shared_ = std::make_shared<state>();
};

/// Calls `start` with a handler and waits for its outcome.
template <class T>
result<T> await(const std::function<void(handler<T>)>& start) {
  mailbox<result<T>> outcome;
  start(outcome);
  return outcome.take();
}

inline multiaddr address_of(const std::string& text) {
  return must(multiaddr::parse(text));
}

inline identity identity_of(std::uint8_t seed) {
  return must(identity::from_seed(bytes(32, seed)));
}

inline host_options loopback_options() {
  host_options options{{address_of("/ip4/127.0.0.1/tcp/0")}};
  auto& limits = options.limits;
  limits.dial_timeout = limits.handshake_timeout = limits.negotiation_timeout = limits.stall_timeout = never;
  limits.keepalive_interval = limits.idle_after = never;
  return options;
}

inline std::unique_ptr<host> start_host(std::uint8_t seed, host_options options = loopback_options()) {
  return must(host::start(identity_of(seed), std::move(options)));
}

inline status dial(host& from, const peer_info& to, address_scope scope = address_scope::any) {
  return await<void>([&](auto done) { from.connect(to, scope, done); });
}

/// Receives the peers for which `event` occurs.
inline mailbox<peer_id> watch(host& subject, peer_event event) {
  mailbox<peer_id> peers;
  subject.subscribe([peers, event](peer_event seen, const peer_id& peer) {
    if (seen == event)
      peers(peer);
  });
  return peers;
}

/// Waits until the host's own state satisfies `is_wanted`, and returns that state.
inline own_status await_own_state(host& subject, const std::function<bool(const own_status&)>& is_wanted) {
  const mailbox<bool> changes;
  const auto subscription = subject.watch_own_state([changes] { changes(true); });
  auto current = subject.own_state();
  for (; !is_wanted(current); current = subject.own_state())
    changes.take();
  subject.unsubscribe(subscription);
  return current;
}

/// Opens a stream, writes `request` and returns the first message that comes back.
inline result<std::optional<bytes>> round_trip(host& from, const peer_id& to, const std::string& protocol,
                                               const bytes& request, std::size_t max_size = 64 << 20) {
  return await<std::optional<bytes>>([&](const stream::read_handler& done) {
    from.open_stream(to, {protocol}, [=](const result<stream_ptr>& opened) {
      if (!opened)
        return done(opened.error());
      (*opened)->write(request);
      (*opened)->read_message(max_size, never, [done, keep = *opened](const auto& reply) { done(reply); });
    });
  });
}

inline bytes framed(bytes_view message) {
  bytes out;
  put_varint(out, message.size());
  append(out, message);
  return out;
}

} // namespace weir::libp2p::test
