#include "adapters/libp2p/bitswap/bitswap.hpp"

#include "adapters/libp2p/bitswap/server.hpp"
#include "adapters/libp2p/bitswap/session.hpp"

namespace weir::libp2p {

struct bitswap::state : std::enable_shared_from_this<state> {
  state(host& owner, bitswap_options chosen)
      : options{std::move(chosen)}, readers{owner.event_loop(), options.server_threads},
        writers{owner.event_loop(), options.client_threads}, server{owner, options, stats, readers},
        client{std::make_shared<bitswap_client>(owner, options, stats, writers)} {}

  /// Reads the messages of a stream that a peer opened, until it ends.
  void read(const stream_ptr& in) {
    client->when_ready_to_read(in->peer(), [weak = weak_from_this(), in] {
      in->read_message(bitswap_wire::max_message_size, no_timeout, [weak, in](result<std::optional<bytes>> message) {
        if (auto self = weak.lock())
          self->on_read(in, std::move(message));
        else
          in->reset();
      });
    });
  }

  void on_read(const stream_ptr& in, result<std::optional<bytes>> message) {
    if (!message && message.error().code == errc::too_large)
      return client->drop_peer(in->peer());
    if (!message || !*message)
      return;
    auto decoded = bitswap_wire::decode(**message);
    if (!decoded)
      return client->drop_peer(in->peer());
    if (decoded->full || !decoded->wants.empty())
      server.on_wants(in->peer(), *decoded);
    client->on_message(in->peer(), **std::move(message), *std::move(decoded));
    read(in);
  }

  const bitswap_options options;
  bitswap_stats stats;
  worker_pool readers, writers; ///< separate, so that a slow sink does not delay the server
  bitswap_server server;
  std::shared_ptr<bitswap_client> client;
  std::vector<std::string> protocols; ///< that were registered
  std::size_t subscription = 0;
};

result<std::unique_ptr<bitswap>> bitswap::start(host& owner, bitswap_options options) {
  std::unique_ptr<bitswap> started{new bitswap{owner}};
  started->state_ = std::make_shared<state>(owner, std::move(options));
  auto* self = started->state_.get();
  self->subscription = owner.subscribe([self](peer_event event, const peer_id& peer) {
    if (event == peer_event::disconnected) {
      self->server.on_disconnected(peer);
      self->client->on_disconnected(peer);
    }
    self->client->update_peer(peer);
  });
  owner.event_loop().run([&] {
    for (const auto& peer : owner.peers())
      self->client->update_peer(peer.info.id);
  });
  for (const auto& protocol : bitswap_wire::protocols()) {
    WEIR_CHECK(owner.add_protocol(protocol, [self](const stream_ptr& in) { self->read(in); }));
    self->protocols.push_back(protocol);
  }
  return started;
}

bitswap::~bitswap() {
  state_->readers.join();
  state_->writers.join();
  host_.event_loop().run([this] {
    host_.unsubscribe(state_->subscription);
    for (const auto& protocol : state_->protocols)
      host_.remove_protocol(protocol);
    state_->client->close();
  });
  host_.event_loop().run([this] { state_.reset(); }); // after the handlers of the fetches, which may still call in
}

fetch_id bitswap::fetch(fetch_request request, handler<fetch_progress> done) {
  fetch_id id = 0;
  host_.event_loop().run([&] { id = state_->client->start(std::move(request), std::move(done)); });
  return id;
}

void bitswap::add_peer(fetch_id fetch, const peer_info& peer) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->add_peer(peer);
  });
}

void bitswap::add_provider(fetch_id fetch, const peer_info& provider) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->add_provider(provider);
  });
}

void bitswap::add_provider(fetch_id fetch, const peer_info& provider, address_scope scope) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->add_provider(provider, scope);
  });
}

void bitswap::cancel(fetch_id fetch) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->stop(fail(errc::cancelled, "The fetch was cancelled."));
  });
}

void bitswap::add_wants(fetch_id fetch, const std::vector<cid>& ids) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->add_wants(ids);
  });
}

void bitswap::remove_want(fetch_id fetch, const cid& id) {
  host_.event_loop().run([&] {
    if (auto session = state_->client->find(fetch))
      session->remove_want(id);
  });
}

void bitswap::recheck_wants() {
  host_.event_loop().run([this] { state_->server.recheck(); });
}

void bitswap::recheck_wants(const peer_id& peer) {
  host_.event_loop().wake([weak = std::weak_ptr{state_}, peer] {
    if (const auto self = weak.lock())
      self->server.recheck(peer);
  });
}

bitswap_stats bitswap::stats() {
  bitswap_stats out;
  host_.event_loop().run([&] { out = state_->stats; });
  return out;
}

} // namespace weir::libp2p
