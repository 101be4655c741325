// The identify and identify/push protocols on a swarm's connections.
#include "adapters/libp2p/host/swarm.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr const char *identify_protocol = "/ipfs/id/1.0.0", *identify_push_protocol = "/ipfs/id/push/1.0.0";
constexpr std::size_t max_identify_parts = 10, max_identify_part_size = 16 << 10;

/// A peer may split its message into several, which are merged.
void read_identify(const stream_ptr& in, milliseconds timeout, identify_message merged, std::size_t parts,
                   handler<identify_message> done) {
  in->read_message(max_identify_part_size, timeout,
                   [in, timeout, merged = std::move(merged), parts, done = std::move(done)](const auto& part) mutable {
                     if (!part)
                       return done(part.error());
                     if (!*part)
                       return done(std::move(merged));
                     if (parts == max_identify_parts)
                       return done(fail(errc::too_large, "The peer's identify message has too many parts."));
                     if (auto read = merge_identify(**part, merged); !read)
                       return done(read.error());
                     read_identify(in, timeout, std::move(merged), parts + 1, std::move(done));
                   });
}

} // namespace

void swarm::serve_identify() {
  handlers[identify_protocol] = [this](const stream_ptr& out) { send_identify(out); };
  handlers[identify_push_protocol] = [this](const stream_ptr& in) {
    read_identify(in, options.limits.negotiation_timeout, {}, 0,
                  [this, peer = in->peer()](const auto& message) { on_identified(peer, message); });
  };
}

void swarm::send_identify(const stream_ptr& out) {
  auto known = peers_.find(out->peer());
  if (known == peers_.end())
    return;
  identify_message message{options.agent, own_state_.announced, {}};
  for (const auto& [protocol, serve] : handlers)
    message.protocols.push_back(protocol);
  out->write_message(
      encode_identify(message, transport.self.key(), known->second.connections.back()->remote_address()));
}

void swarm::push_identify() {
  if (std::exchange(push_pending_, true))
    return;
  loop.wake([this] {
    push_pending_ = false;
    for (const auto& [peer, state] : peers_)
      open_stream(peer, {identify_push_protocol}, [this](const result<stream_ptr>& out) {
        if (out)
          send_identify(*out);
      });
  });
}

void swarm::request_identify(connection& link) {
  handler<identify_message> done = [this, weak = link.weak_from_this()](const auto& message) {
    const auto asked = weak.lock();
    if (!asked || !connections_.contains(asked.get()))
      return;
    if (message && message->observed)
      change_own_addresses([&](own_addresses& book) {
        book.on_observed(asked->peer(), asked->remote_address(), *message->observed, asked->outbound());
      });
    on_identified(asked->peer(), message);
  };
  open_on(link, {identify_protocol}, [this, done](const result<stream_ptr>& in) {
    if (in)
      read_identify(*in, options.limits.negotiation_timeout, {}, 0, done);
    else
      done(in.error());
  });
}

/// A peer that fails identify stays connected, with no known addresses or protocols.
void swarm::on_identified(const peer_id& peer, const result<identify_message>& message) {
  auto known = peers_.find(peer);
  if (known == peers_.end())
    return;
  auto& state = known->second;
  if (message)
    state.identified_as = *message;
  state.identified = true;
  peer_info reachable{peer, {}};
  if (const auto* newest = state.connections.back(); newest->outbound())
    reachable.add(newest->remote_address());
  for (const auto& address : state.identified_as.addresses)
    reachable.add(address);
  store_.on_connected(reachable, loop.now());
  emit(peer_event::identified, peer);
  for (auto& done : std::exchange(state.waiting, {}))
    complete(std::move(done), status{});
}

} // namespace weir::libp2p
