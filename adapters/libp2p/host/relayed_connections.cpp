#include "adapters/libp2p/host/relayed_connections.hpp"

#include "adapters/libp2p/circuit/circuit_pipe.hpp"
#include "adapters/libp2p/host/swarm.hpp"
#include "adapters/libp2p/transport/stream_negotiation.hpp"
#include "adapters/libp2p/transport/upgraded_session.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t max_relayed_streams = 16, max_relayed_memory = 256 << 10, max_relayed_identify_size = 16 << 10;
constexpr const char* relayed_identify_protocol = "/ipfs/id/1.0.0";
/// The peer may not have seen the direct connection yet, and would take the loss of the relayed one for a failure.
constexpr milliseconds relayed_close_delay{2'000};

} // namespace

relayed_connections::relayed_connections(swarm& owner) : swarm_{owner}, settings_{owner.transport} {
  settings_.max_streams = max_relayed_streams;
}

relayed_connections::entry* relayed_connections::find(const std::weak_ptr<connection>& link) {
  const auto found = entries_.find(link.lock().get());
  return found == entries_.end() ? nullptr : &found->second;
}

result<std::shared_ptr<connection>> relayed_connections::add(const peer_info& relay, bool outbound) {
  const auto limit = swarm_.options.limits.max_relayed;
  const auto same_direction = [outbound](const auto& open) { return open.first->outbound() == outbound; };
  if (static_cast<std::size_t>(std::ranges::count_if(entries_, same_direction)) >= limit)
    return fail(errc::overloaded, "Too many connections through relays are open.", {}, std::to_string(limit));
  WEIR_TRY(auto remote, circuit_through(relay.id, relay.addresses.empty() ? multiaddr{} : relay.addresses.front()));
  auto created = std::make_shared<connection>(swarm_.loop, *this, settings_, std::move(remote));
  entries_[created.get()].link = created;
  return created;
}

result<std::shared_ptr<connection>> relayed_connections::prepare_dial(const peer_info& relay) {
  return add(relay, true);
}

void relayed_connections::dial(connection& prepared, const peer_id& peer, const peer_info& relay,
                               const dial_options& how) {
  auto open_hop = [&owner = swarm_, relay, how](handler<stream_ptr> done) {
    owner.dial_with(relay, how, [&owner, id = relay.id, done = std::move(done)](const status& connected) {
      if (connected)
        owner.open_stream(id, {circuit::hop_protocol}, done);
      else
        done(fail(errc::unreachable, "The peer's relay cannot be reached: " + connected.error().message, id.text()));
    });
  };
  prepared.dial_over(
      std::make_unique<upgraded_session>(prepared, circuit::make_outbound_pipe(std::move(open_hop), peer), true), peer);
}

void relayed_connections::accept(const stream_ptr& stop) {
  stop->read_message(circuit::max_message_size, swarm_.options.limits.negotiation_timeout,
                     [this, stop](const auto& read) {
                       if (!read || !*read)
                         return;
                       const auto request = circuit::decode_stop(**read);
                       if (!request || request->action != circuit::relay_action::connect)
                         stop->write_message(circuit::encode_stop({.code = circuit::relay_status::malformed_message}));
                       else if (!swarm_.check_peer(request->peer) || !accept_circuit(stop))
                         stop->write_message(circuit::encode_stop({.code = circuit::relay_status::connection_failed}));
                     });
}

status relayed_connections::accept_circuit(const stream_ptr& stop) {
  WEIR_TRY(const auto link, add({stop->peer(), {}}, false));
  stop->write_message(circuit::encode_stop({.code = circuit::relay_status::ok}));
  link->accept_over(std::make_unique<upgraded_session>(*link, circuit::make_inbound_pipe(stop), false));
  return {};
}

result<std::shared_ptr<memory_budget>> relayed_connections::admit(connection& upgraded) {
  WEIR_CHECK(swarm_.check_peer(upgraded.peer()));
  return std::make_shared<memory_budget>(max_relayed_memory, swarm_.budget_);
}

void relayed_connections::on_ready(connection& ready) {
  if (ready.outbound() && swarm_.own_state().candidates.empty())
    return ready.close(fail(errc::unreachable,
                            "The peer is behind a NAT, and this host knows no outside address of its own to give it.",
                            ready.peer().text()));
  auto& state = entries_.at(&ready);
  state.deadline.emplace(swarm_.loop).start(swarm_.options.limits.dial_timeout, [&ready] {
    ready.close(fail(errc::timeout, "The peer is behind a NAT, and hole punching timed out.", ready.peer().text()));
  });
  state.punch = make_punch(ready);
  // A peer that dials through a relay has lost its direct connections, even if this host has not noticed yet.
  if (!ready.outbound())
    initiate(ready);
}

std::shared_ptr<circuit::hole_punch> relayed_connections::make_punch(connection& link) {
  const auto& limits = swarm_.options.limits;
  return std::make_shared<circuit::hole_punch>(
      swarm_.loop,
      circuit::hole_punch::options{
          swarm_.options.outside, limits.hole_punch_interval, limits.negotiation_timeout,
          [this] { return swarm_.own_state().candidates; },
          [this, &link](handler<stream_ptr> done) { swarm_.open_on(link, {circuit::punch_protocol}, std::move(done)); },
          [this, &link](const multiaddr& address, circuit::direct_dial how) {
            const auto attempt = swarm_.dial_direct(link.peer(), address, how);
            if (auto* state = find(link.weak_from_this()); state && how != circuit::direct_dial::punch_as_server)
              state->attempts.push_back(attempt);
          },
          [&link](const error& reason) { link.close(reason); }});
}

void relayed_connections::initiate(connection& link) {
  const auto proceed = [this, weak = link.weak_from_this()](const result<std::optional<bytes>>& read) {
    identify_message peer;
    if (read && *read && !merge_identify(**read, peer))
      peer = {};
    const auto* state = find(weak);
    if (const auto punch = state ? state->punch : nullptr)
      punch->initiate(peer.addresses);
  };
  swarm_.open_on(link, {relayed_identify_protocol},
                 [proceed, timeout = swarm_.options.limits.negotiation_timeout](const result<stream_ptr>& in) {
                   if (!in)
                     return proceed(in.error());
                   (*in)->read_message(max_relayed_identify_size, timeout,
                                       [proceed, keep = *in](const auto& read) { proceed(read); });
                 });
}

void relayed_connections::on_peer_stream(connection& link, const std::shared_ptr<transport_stream>& opened) {
  auto side = negotiation::listener([is_responder = link.outbound()](const std::string& protocol) {
    return protocol == relayed_identify_protocol || (is_responder && protocol == circuit::punch_protocol);
  });
  negotiate_stream(opened, std::move(side), swarm_.options.limits.negotiation_timeout,
                   [this, weak = link.weak_from_this()](const result<stream_ptr>& in) {
                     if (const auto* state = find(weak); state && in)
                       serve(*state->link, *in);
                   });
}

void relayed_connections::serve(connection& link, const stream_ptr& in) {
  if (in->protocol() == relayed_identify_protocol) {
    // go-libp2p keeps one list for each peer, and skips the negotiation of what is on it. So it must be complete.
    identify_message own{swarm_.options.agent, swarm_.own_state().announced, {circuit::punch_protocol}};
    for (const auto& [protocol, handle] : swarm_.handlers)
      own.protocols.push_back(protocol);
    in->write_message(encode_identify(own, settings_.self.key(), link.remote_address()));
  } else if (const auto punch = entries_.at(&link).punch) {
    punch->respond(in);
  }
}

void relayed_connections::on_direct(const peer_id& peer) {
  std::vector<std::weak_ptr<connection>> attempts;
  for (auto& [link, state] : entries_) {
    if (link->peer() != peer || !std::exchange(state.punch, nullptr))
      continue;
    attempts.insert(attempts.end(), state.attempts.begin(), state.attempts.end());
    state.deadline->start(relayed_close_delay, [ended = link] {
      ended->close(fail(errc::cancelled, "A direct connection has replaced the relayed one."));
    });
  }
  for (const auto& weak : attempts)
    if (const auto attempt = weak.lock(); attempt && !attempt->ready())
      attempt->close(fail(errc::cancelled, "The connection attempt is no longer needed."));
}

void relayed_connections::on_closed(connection& closed, const error& reason) {
  entries_.erase(&closed);
  swarm_.on_attempt_closed(closed, reason);
}

void relayed_connections::disconnect(const peer_id& peer, const error& reason) {
  std::vector<std::weak_ptr<connection>> links;
  for (const auto& [link, state] : entries_) {
    if (link->peer() == peer) {
      links.emplace_back(state.link);
      links.insert(links.end(), state.attempts.begin(), state.attempts.end());
    }
  }
  for (const auto& weak : links)
    if (const auto link = weak.lock())
      link->close(reason);
}

void relayed_connections::close() {
  while (!entries_.empty())
    entries_.begin()->first->close(shutdown_error());
}

} // namespace weir::libp2p
