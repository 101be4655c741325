// The client side of the DHT: single requests and the iterative lookup.
#include "adapters/libp2p/routing/dht_node.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Unqueried candidates beyond the closest ones of this number are forgotten.
constexpr std::size_t max_lookup_candidates = 256;

void exchange_messages(const stream_ptr& server, const dht_message& message, milliseconds timeout,
                       const handler<dht_message>& done) {
  server->write_message(message.encode());
  bool one_way = message.type == dht_message::kind::add_provider;
  if (one_way) // the server closes the stream once it has handled the message
    server->close_write();
  server->read_message(dht_message::max_response_size, timeout, [server, one_way, done](const auto& response) {
    if (!response)
      done(response.error());
    else if (*response)
      done(dht_message::decode(**response));
    else if (one_way)
      done(dht_message{});
    else
      done(fail(errc::protocol, "The peer closed the DHT stream without a response.", server->peer().text()));
  });
}

} // namespace

struct dht_node::lookup_state {
  enum class progress : std::uint8_t { known, asked, answered, failed };
  struct candidate {
    peer_info peer;
    progress state = progress::known;
  };

  lookup_state(loop::uv_loop& loop, const dht_message& message)
      : query{message}, target{sha2_256(message.key)}, deadline{loop} {}

  void learn(const peer_info& peer) {
    auto& known =
        candidates.try_emplace(xor_distance(sha2_256(peer.id.data()), target), candidate{{peer.id, {}}}).first->second;
    for (const auto& address : peer.addresses)
      known.peer.add(address);
    for (auto last = candidates.end(); candidates.size() > max_lookup_candidates && last != candidates.begin();)
      if ((--last)->second.state == progress::known)
        last = candidates.erase(last);
  }

  dht_message query;
  sha256_digest target;
  std::map<sha256_digest, candidate> candidates; ///< by distance from the target
  std::size_t in_flight = 0;
  response_visitor visit;
  handler<std::vector<peer_info>> done; ///< null once the lookup has ended
  loop::timer deadline;
};

void dht_node::request(const peer_info& peer, const dht_message& message, handler<dht_message> done) {
  owner.connect(peer, scope_,
                [&owner = owner, id = peer.id, protocol = protocol_, timeout = options.request_timeout, message,
                 done = std::move(done)](const status& connected) {
                  if (!connected)
                    return done(connected.error());
                  owner.open_stream(id, {protocol}, [message, timeout, done](const result<stream_ptr>& opened) {
                    if (opened)
                      exchange_messages(*opened, message, timeout, done);
                    else
                      done(opened.error());
                  });
                });
}

void dht_node::lookup(const dht_message& query, response_visitor visit, handler<std::vector<peer_info>> done) {
  if (closed_ || lookups_.size() >= options.max_lookups) {
    auto reason =
        closed_ ? shutdown_error()
                : fail(errc::overloaded, "Too many DHT lookups are running.", {}, std::to_string(options.max_lookups));
    owner.event_loop().wake([done = std::move(done), reason] { done(reason); });
    return;
  }
  auto state = lookups_.emplace_back(std::make_shared<lookup_state>(owner.event_loop(), query));
  state->visit = std::move(visit);
  state->done = std::move(done);
  state->deadline.start(options.lookup_timeout, [this, weak = std::weak_ptr{state}] { end_lookup(weak.lock()); });
  for (const auto& peer : table.closest(query.key, 2 * options.bucket_size))
    state->learn(peer);
  advance(state);
}

void dht_node::advance(const std::shared_ptr<lookup_state>& state) {
  using progress = lookup_state::progress;
  std::size_t closest = 0;
  bool settled = true;
  for (auto& [distance, next] : state->candidates) {
    if (next.state == progress::failed)
      continue;
    if (++closest > options.bucket_size)
      break;
    settled = settled && next.state == progress::answered;
    if (next.state != progress::known || state->in_flight >= options.concurrency)
      continue;
    next.state = progress::asked;
    ++state->in_flight;
    request(next.peer, state->query, [this, weak = std::weak_ptr{state}, &asked = next](const auto& response) {
      auto running = weak.lock(); // the node owns it, so the node is alive too
      if (!running)
        return;
      --running->in_flight;
      asked.state = response ? progress::answered : progress::failed;
      if (response) {
        consider(asked.peer.id);
        for (const auto& peer : response->closer_peers)
          if (auto reachable = filtered(peer); !reachable.addresses.empty() && peer.id != owner.info().id)
            running->learn(reachable);
      } else if (response.error().code != errc::overloaded) { // which is not the peer's fault
        table.remove(asked.peer.id);
      }
      if (response && running->visit && running->visit(*response))
        end_lookup(running);
      else
        advance(running);
    });
  }
  if (settled)
    end_lookup(state);
}

void dht_node::end_lookup(const std::shared_ptr<lookup_state>& state) {
  std::vector<peer_info> closest;
  for (const auto& [distance, next] : state->candidates)
    if (next.state == lookup_state::progress::answered && closest.size() < options.bucket_size)
      closest.push_back(next.peer);
  owner.event_loop().wake([weak = weak_from_this(), done = std::move(state->done), closest = std::move(closest)] {
    if (auto self = weak.lock(); !self || self->closed_)
      done(shutdown_error());
    else if (closest.empty())
      done(fail(errc::unreachable, "No DHT peer answered. Check the bootstrap peers."));
    else
      done(closest);
  });
  std::erase(lookups_, state);
}

void dht_node::store_at_closest(const dht_message& message, handler<std::size_t> done) {
  lookup({dht_message::kind::find_node, message.key}, {}, [this, message, done = std::move(done)](const auto& closest) {
    if (!closest)
      return done(closest.error());
    struct counts {
      std::size_t pending, accepted;
    };
    auto tally = std::make_shared<counts>(counts{closest->size(), 0});
    for (const auto& peer : *closest)
      request(peer, message, [tally, done](const result<dht_message>& response) {
        tally->accepted += response ? 1 : 0;
        if (--tally->pending > 0)
          return;
        if (tally->accepted > 0)
          done(tally->accepted);
        else
          done(fail(errc::unreachable, "No DHT peer accepted the record. A peer may hold a newer one."));
      });
  });
}

} // namespace weir::libp2p
