// The client side of the DHT: single requests and the iterative lookup.
#include "adapters/libp2p/routing/dht_node.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

/// Unqueried candidates beyond the closest ones of this number are forgotten.
constexpr std::size_t max_lookup_candidates = 256;
/// A lookup passes over slow peers only when this many of the closest have answered, or a quarter in a small network.
constexpr std::size_t min_close_answers = 3;
/// Provider records on one stream.
constexpr std::size_t max_batched_records = 256;

} // namespace

/// The failed peers of a lookup leave the routing table only once another has answered. Otherwise an outage of the
/// host's own network would empty the table.
struct dht_node::lookup_failures {
  bool has_answer = false;
  std::vector<peer_id> peers;
};

struct dht_node::lookup_state {
  enum class progress : std::uint8_t { known, asked, answered, failed };
  struct candidate {
    peer_info peer;
    progress state = progress::known;
    milliseconds asked_at{};
  };

  lookup_state(loop::uv_loop& loop, const dht_message& message)
      : query{message}, target{sha2_256(message.key)}, deadline{loop}, ticker{loop} {}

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
  lookup_options how;
  std::shared_ptr<lookup_failures> failures = std::make_shared<lookup_failures>(); ///< outlives the lookup
  handler<std::vector<peer_info>> done;                                            ///< null once the lookup has ended
  loop::timer deadline, ticker;
};

void dht_node::open_stream(const peer_info& peer, handler<stream_ptr> done) {
  owner.dial(peer, {.scope = scope_, .value = peer_value::none, .background = true},
             [&owner = owner, id = peer.id, protocol = protocol_, done = std::move(done)](const status& connected) {
               connected ? owner.open_stream(id, {protocol}, done) : done(connected.error());
             });
}

void dht_node::request(const peer_info& peer, const dht_message& message, handler<dht_message> done) {
  open_stream(peer, [timeout = options.request_timeout, encoded = message.encode(),
                     done = std::move(done)](const result<stream_ptr>& opened) {
    if (!opened)
      return done(opened.error());
    const auto& server = *opened;
    server->write_message(encoded);
    server->read_message(dht_message::max_response_size, timeout, [server, done](const auto& response) {
      if (!response)
        done(response.error());
      else if (*response)
        done(dht_message::decode(**response));
      else
        done(fail(errc::protocol, "The peer closed the DHT stream without a response.", server->peer().text()));
    });
  });
}

void dht_node::send_provider_record(const peer_info& peer, const dht_message& message, handler<void> done) {
  auto& batch = unsent_records_[peer.id];
  if (!batch || batch->size() >= max_batched_records)
    batch = std::make_shared<record_batch>();
  batch->emplace_back(message.encode(), std::move(done));
  if (batch->size() > 1)
    return;
  open_stream(peer, [weak = weak_from_this(), id = peer.id, batch = batch,
                     timeout = options.request_timeout](const result<stream_ptr>& opened) {
    if (const auto self = weak.lock())
      if (const auto open = self->unsent_records_.find(id);
          open != self->unsent_records_.end() && open->second == batch)
        self->unsent_records_.erase(open);
    const auto finish = [batch](const status& outcome) {
      for (const auto& [record, waiting] : *batch)
        waiting(outcome);
    };
    if (!opened)
      return finish(opened.error());
    const auto& server = *opened;
    for (auto& [record, waiting] : *batch)
      server->write_message(std::move(record));
    server->close_write(); // There is no response, but the server closes the stream once it has handled the records.
    server->read_message(dht_message::max_response_size, timeout,
                         [server, finish](const auto& end) { finish(end ? status{} : end.error()); });
  });
}

void dht_node::lookup(const dht_message& query, response_visitor visit, handler<std::vector<peer_info>> done) {
  run_lookup(query, {std::move(visit)}, std::move(done));
}

void dht_node::run_lookup(const dht_message& query, lookup_options how, handler<std::vector<peer_info>> done) {
  if (closed_ || lookups_.size() >= options.max_lookups) {
    auto reason =
        closed_ ? shutdown_error()
                : fail(errc::overloaded, "Too many DHT lookups are running.", {}, std::to_string(options.max_lookups));
    owner.event_loop().wake([done = std::move(done), reason] { done(reason); });
    return;
  }
  auto state = lookups_.emplace_back(std::make_shared<lookup_state>(owner.event_loop(), query));
  state->how = std::move(how);
  state->done = std::move(done);
  state->deadline.start(options.lookup_timeout, [this, weak = std::weak_ptr{state}] { end_lookup(weak.lock()); });
  const auto tick = std::max(options.request_timeout / 40, milliseconds{1});
  state->ticker.start(
      tick, [this, weak = std::weak_ptr{state}] { advance(weak.lock()); }, tick);
  for (const auto& peer : table.closest(query.key, 2 * options.bucket_size))
    state->learn(peer);
  advance(state);
}

void dht_node::on_lookup_response(lookup_failures& failures, const peer_id& peer, const result<dht_message>& response) {
  if (response) {
    failures.has_answer = true;
    consider(peer);
    end_isolation();
  } else if (response.error().code != errc::overloaded) { // which is not the peer's fault
    failures.peers.push_back(peer);
  }
  if (failures.has_answer)
    for (const auto& failed : std::exchange(failures.peers, {}))
      table.remove(failed);
}

void dht_node::advance(const std::shared_ptr<lookup_state>& state) {
  using progress = lookup_state::progress;
  if (state->how.stop.stop_requested())
    return end_lookup(state);
  const auto now = owner.event_loop().now();
  const auto slow_after = options.request_timeout / 10;
  const auto is_silent_for = [now](const lookup_state::candidate& peer, milliseconds time) {
    return peer.state == progress::asked && now - peer.asked_at >= time;
  };
  const auto max_wait = !state->how.has_result || state->how.has_result() ? slow_after : 3 * slow_after;
  std::size_t in_flight = 0;
  for (const auto& [distance, peer] : state->candidates)
    in_flight += peer.state == progress::asked && !is_silent_for(peer, slow_after) ? 1 : 0;

  // A slow peer gives its place to the next closest one.
  std::size_t closest = 0, answered = 0, responsive = 0;
  bool settled = true;
  for (auto& [distance, next] : state->candidates) {
    if (next.state == progress::failed)
      continue;
    if (closest < options.bucket_size) {
      ++closest;
      answered += next.state == progress::answered ? 1 : 0;
    }
    if (is_silent_for(next, slow_after)) {
      settled = settled && !state->how.waits_for_all && is_silent_for(next, max_wait);
      continue;
    }
    if (++responsive > options.bucket_size)
      break;
    settled = settled && next.state == progress::answered;
    if (next.state != progress::known || in_flight >= options.concurrency)
      continue;
    next.state = progress::asked;
    next.asked_at = now;
    ++in_flight;
    request(next.peer, state->query,
            [node = weak_from_this(), weak = std::weak_ptr{state}, failures = state->failures, id = next.peer.id,
             &asked = next](const result<dht_message>& response) {
              const auto self = node.lock();
              if (self && !self->closed_)
                self->on_lookup_response(*failures, id, response);
              const auto running = weak.lock(); // the node owns it, so the node is alive too
              if (!running)
                return;
              asked.state = response ? progress::answered : progress::failed;
              if (response)
                for (const auto& peer : response->closer_peers)
                  if (auto reachable = self->filtered(peer);
                      !reachable.addresses.empty() && peer.id != self->owner.info().id)
                    running->learn(reachable);
              if (response && running->how.on_response)
                running->how.on_response(id, *response);
              if (response && running->how.visit && running->how.visit(*response))
                self->end_lookup(running);
              else
                self->advance(running);
            });
  }
  if (settled && answered >= std::min(min_close_answers, (closest + 3) / 4))
    end_lookup(state);
}

void dht_node::end_lookup(const std::shared_ptr<lookup_state>& state) {
  std::vector<peer_info> closest;
  for (const auto& [distance, next] : state->candidates)
    if (next.state == lookup_state::progress::answered && closest.size() < options.bucket_size)
      closest.push_back(next.peer);
  ++stats.lookups;
  if (closest.empty() && !state->how.stop.stop_requested()) {
    ++stats.failed_lookups;
    is_isolated_ = true;
  }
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

void dht_node::look_up_value(const bytes& key, std::optional<bytes> held, bool needs_peers, handler<bytes> done) {
  constexpr std::size_t quorum = 16; // of valid values, as the specification has it
  struct search {
    std::optional<bytes> best;
    std::set<peer_id> holders{}; ///< of `best`
    std::size_t answers = 0;
  };
  const auto found = std::make_shared<search>(search{std::move(held)});
  lookup_options how{[found](const dht_message&) { return found->answers >= quorum; },
                     [found] { return found->answers > 0; }};
  how.on_response = [this, key, found](const peer_id& peer, const dht_message& response) {
    if (!response.value)
      return;
    const auto is_newer =
        response.value == found->best ? result<bool>{false} : supersedes(key, *response.value, found->best);
    found->answers += is_newer.ok() ? 1 : 0;
    if (is_newer.value_or(false)) {
      found->best = response.value;
      found->holders.clear();
    }
    if (response.value == found->best)
      found->holders.insert(peer);
  };
  run_lookup({dht_message::kind::get_value, key}, std::move(how),
             [this, key, found, needs_peers, done = std::move(done)](const result<std::vector<peer_info>>& closest) {
               if (!found->best || (!closest && needs_peers))
                 return done(closest ? fail(errc::not_found, "The DHT has no valid record for the key.")
                                     : closest.error());
               for (const auto& peer : closest.value_or({}))
                 if (!found->holders.contains(peer.id))
                   request(peer, {dht_message::kind::put_value, key, found->best}, [](const auto&) {});
               done(*found->best);
             });
}

void dht_node::store_at_closest(const dht_message& message, handler<std::size_t> done) {
  lookup({dht_message::kind::find_node, message.key}, {}, [this, message, done = std::move(done)](const auto& closest) {
    if (closest)
      store_at(*closest, message, done);
    else
      done(closest.error());
  });
}

void dht_node::store_at(const std::vector<peer_info>& peers, const dht_message& message, handler<std::size_t> done) {
  struct counts {
    std::size_t pending, accepted;
    handler<std::size_t> done;
  };
  const bool is_provider_record = message.type == dht_message::kind::add_provider;
  const auto* const refusal = is_provider_record ? "No DHT peer accepted the provider record."
                                                 : "No DHT peer accepted the record. A peer may hold a newer one.";
  auto tally = std::make_shared<counts>(counts{peers.size(), 0, std::move(done)});
  for (const auto& peer : peers) {
    const auto count = [node = weak_from_this(), id = peer.id, tally, refusal](const auto& response) {
      if (const auto self = node.lock(); self && !response)
        self->remove_from_regions(id);
      tally->accepted += response ? 1 : 0;
      if (--tally->pending > 0)
        return;
      if (tally->accepted > 0)
        tally->done(tally->accepted);
      else
        tally->done(fail(errc::unreachable, refusal));
    };
    if (is_provider_record)
      send_provider_record(peer, message, count);
    else
      request(peer, message, count);
  }
}

} // namespace weir::libp2p
