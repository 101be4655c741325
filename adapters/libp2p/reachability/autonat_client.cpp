#include "adapters/libp2p/reachability/autonat_client.hpp"

#include "adapters/libp2p/reachability/autonat_message.hpp"

#include <algorithm>
#include <bit>
#include <random>
#include <set>

namespace weir::libp2p {

namespace {

/// Reads the server's response. Before that, a server may ask once for padding.
void read_dial_response(const stream_ptr& server, milliseconds timeout, bool may_ask_for_data,
                        const handler<autonat_message>& done) {
  using kind = autonat_message::kind;
  server->read_message(
      autonat_message::max_size, timeout,
      [server, timeout, may_ask_for_data, done](const result<std::optional<bytes>>& encoded) {
        if (!encoded)
          return done(encoded.error());
        const auto message = autonat_message::decode(encoded->value_or(bytes{}));
        if (message && message->type == kind::dial_response)
          return done(*message);
        if (!message || message->type != kind::data_request || !may_ask_for_data
            || message->data_size > autonat_message::max_data) {
          server->reset();
          return done(fail(errc::protocol, "The AutoNAT server sent an unexpected message.", server->peer().text()));
        }
        const auto part =
            autonat_message{.type = kind::data_response, .data_size = autonat_message::max_data_part}.encode();
        for (std::size_t sent = 0; sent < message->data_size; sent += autonat_message::max_data_part)
          server->write_message(part);
        read_dial_response(server, timeout, false, done);
      });
}

/// Whether both addresses have the same IP version and both TCP or both UDP.
bool is_same_transport(const multiaddr& a, const multiaddr& b) {
  return a.parts().size() > 1 && b.parts().size() > 1 && a.parts()[0].code == b.parts()[0].code
         && a.parts()[1].code == b.parts()[1].code;
}

} // namespace

struct autonat_client::state : std::enable_shared_from_this<state> {
  struct candidate {
    multiaddr address;
    milliseconds due{};
    bool is_tested = false;
    std::optional<bool> is_reachable{};
  };
  /// The requests for one address.
  struct round {
    multiaddr address;
    std::map<std::uint64_t, bool> nonces{}; ///< of the open requests, and whether each has arrived
    std::size_t reached = 0, failed = 0;
  };

  state(host& on, const autonat_client_options& chosen) : owner{on}, options{chosen}, timer{on.event_loop()} {}

  void on_own_state() {
    auto current = owner.own_state();
    const bool has_moved = current.listening != known.listening || current.mapped != known.mapped;
    known = std::move(current);
    std::erase_if(candidates,
                  [&](const candidate& old) { return std::ranges::count(known.candidates, old.address) == 0; });
    for (const auto& address : known.candidates)
      if (std::ranges::count(candidates, address, &candidate::address) == 0)
        candidates.push_back({address});
    if (has_moved)
      for (auto& entry : candidates)
        entry.due = {};
    publish();
    schedule();
  }

  void publish() {
    std::vector<multiaddr> confirmed;
    bool has_failed = false, has_untested = false;
    for (const auto& entry : candidates) {
      if (entry.is_reachable == true)
        confirmed.push_back(entry.address);
      has_failed = has_failed || entry.is_reachable == false;
      has_untested = has_untested || !entry.is_tested;
    }
    if (!confirmed.empty())
      verdict = reachability::reachable;
    else if (!has_untested || verdict != reachability::unreachable) // A new address does not revoke `unreachable`.
      verdict = has_failed && !has_untested ? reachability::unreachable : reachability::unknown;
    owner.set_addresses(address_source::confirmed, std::move(confirmed));
    owner.set_reachability(verdict);
  }

  void schedule() {
    if (running || candidates.empty())
      return timer.stop();
    const auto due = std::max(std::ranges::min_element(candidates, {}, &candidate::due)->due, paused_until);
    timer.start(std::max(due - owner.event_loop().now(), milliseconds{0}), [this] { start_round(); });
  }

  /// Prefers servers that see the host with the IP version of `address`, since others may be unable to dial it.
  std::vector<peer_id> choose_servers(const multiaddr& address) {
    auto peers = owner.peers();
    std::ranges::shuffle(peers, random);
    std::ranges::stable_partition(peers, [&](const peer_status& peer) {
      return peer.remote.parts().front().code == address.parts().front().code;
    });
    std::vector<peer_id> chosen;
    std::set<std::optional<ip_range>> ranges;
    for (const auto& peer : peers)
      if (chosen.size() < options.servers && std::ranges::count(peer.protocols, autonat_request_protocol) > 0
          && in_scope(peer.remote, options.scope) && !has_relay_part(peer.remote)
          && ranges.insert(subscriber_of(peer.remote)).second)
        chosen.push_back(peer.info.id);
    return chosen;
  }

  /// Without a server it does nothing, and the next identified peer schedules it again.
  void start_round() {
    running = round{std::ranges::min_element(candidates, {}, &candidate::due)->address};
    for (const auto& server : choose_servers(running->address))
      if (std::array<std::uint8_t, 8> nonce{}; random_bytes(nonce))
        ask(server, std::bit_cast<std::uint64_t>(nonce));
    if (running->nonces.empty())
      running.reset();
  }

  void ask(const peer_id& server, std::uint64_t nonce) {
    running->nonces[nonce] = false;
    const handler<autonat_message> done = [weak = weak_from_this(), nonce](const result<autonat_message>& response) {
      if (const auto self = weak.lock())
        self->on_response(nonce, response);
    };
    const auto request = autonat_message{.addresses = {running->address.data()}, .nonce = nonce}.encode();
    owner.open_stream(server, {autonat_request_protocol},
                      [request, timeout = options.timeout, done](const result<stream_ptr>& opened) {
                        if (!opened)
                          return done(opened.error());
                        (*opened)->write_message(request);
                        read_dial_response(*opened, timeout, true, done);
                      });
  }

  /// Only the nonce proves a success, and only on a direct connection that the other side has opened.
  void on_dial_back(const stream_ptr& in) {
    in->read_message(autonat_message::max_size, options.timeout, [weak = weak_from_this(), in](const auto& encoded) {
      const auto self = weak.lock();
      if (!self || !self->running || !encoded || !*encoded)
        return in->reset();
      const auto nonce = decode_dial_back(**encoded);
      const auto link = self->owner.status_of(in->peer());
      if (!nonce || !self->running->nonces.contains(*nonce) || !link || link->outbound || has_relay_part(link->remote)
          || !is_same_transport(link->remote, self->running->address))
        return in->reset();
      self->running->nonces[*nonce] = true;
      in->write_message({}); // The status "OK" is the default value, so the response has no fields.
    });
  }

  void on_response(std::uint64_t nonce, const result<autonat_message>& response) {
    if (running->nonces.extract(nonce).mapped())
      ++running->reached;
    else if (response && response->response_status == autonat_message::ok
             && response->dial_status == autonat_message::dial_error)
      ++running->failed;
    if (!running->nonces.empty())
      return;
    const auto ended = *std::exchange(running, std::nullopt);
    const auto now = owner.event_loop().now();
    paused_until = now + options.pause;
    if (const auto tested = std::ranges::find(candidates, ended.address, &candidate::address);
        tested != candidates.end()) {
      tested->is_tested = true;
      if (ended.reached != ended.failed)
        tested->is_reachable = ended.reached > ended.failed;
      tested->due =
          now + (std::max(ended.reached, ended.failed) > 1 ? options.recheck_interval : options.retry_interval);
    }
    publish();
    schedule();
  }

  host& owner;
  autonat_client_options options;
  loop::timer timer;
  own_status known;
  std::vector<candidate> candidates;
  std::optional<round> running;
  reachability verdict = reachability::unknown;
  milliseconds paused_until{};
  std::minstd_rand random{std::random_device{}()};
  std::size_t peer_subscription = 0, own_subscription = 0;
};

result<std::unique_ptr<autonat_client>> autonat_client::start(host& owner, const autonat_client_options& options) {
  std::unique_ptr<autonat_client> started{new autonat_client{owner}};
  status outcome;
  owner.event_loop().run([&] {
    const auto created = std::make_shared<state>(owner, options);
    auto* self = created.get();
    outcome = owner.add_protocol(autonat_dial_back_protocol, [self](const stream_ptr& in) { self->on_dial_back(in); });
    if (!outcome)
      return;
    started->state_ = created;
    self->own_subscription = owner.watch_own_state([self] { self->on_own_state(); });
    self->peer_subscription = owner.subscribe([self](peer_event event, const peer_id&) {
      if (event == peer_event::identified && !self->timer.active())
        self->schedule();
    });
    self->on_own_state();
  });
  if (!outcome)
    return outcome.error();
  return started;
}

autonat_client::~autonat_client() {
  if (!state_)
    return;
  host_.event_loop().run([this] {
    host_.unsubscribe(state_->own_subscription);
    host_.unsubscribe(state_->peer_subscription);
    host_.remove_protocol(autonat_dial_back_protocol);
    state_.reset();
  });
}

} // namespace weir::libp2p
