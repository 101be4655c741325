#include "adapters/libp2p/host/host.hpp"

#include "adapters/libp2p/host/ping.hpp"
#include "adapters/libp2p/host/swarm.hpp"

namespace weir::libp2p {

result<std::unique_ptr<host>> host::start(const identity& self, host_options options) {
  if (options.security.empty())
    return fail(errc::invalid_argument, "A libp2p host needs at least one security protocol.");
  WEIR_TRY(auto tls, tls_context::create(self));
  auto limits = options.limits;
  connection_owner::settings transport{
      self, tls, {}, limits.max_streams, limits.handshake_timeout, limits.stall_timeout, limits.keepalive_interval};
  for (auto protocol : options.security)
    transport.security.emplace_back(protocol == security_protocol::tls ? tls_protocol : noise_protocol);

  auto core = std::make_unique<swarm>(std::move(options), std::move(transport));
  core->handlers[ping_protocol] = [limits](const stream_ptr& peer) { serve_ping(peer, limits.stall_timeout); };
  std::unique_ptr<host> started{new host{std::move(core)}};
  status listening;
  started->event_loop().run([&] { listening = started->swarm_->listen(); });
  if (!listening)
    return listening.error();
  return started;
}

host::host(std::unique_ptr<swarm> core) : swarm_{std::move(core)} {
  swarm_->loop.start();
}

host::~host() {
  swarm_->loop.run([this] { swarm_->close(); });
  swarm_->loop.stop();
}

const identity& host::self() const {
  return swarm_->transport.self;
}

const peer_info& host::info() const {
  return swarm_->own;
}

own_status host::own_state() {
  own_status out;
  swarm_->loop.run([&] { out = swarm_->own_state(); });
  return out;
}

std::size_t host::watch_own_state(std::function<void()> changed) {
  std::size_t number = 0;
  swarm_->loop.run([&] {
    number = swarm_->next_subscription++;
    swarm_->own_state_watchers[number] = std::move(changed);
  });
  return number;
}

void host::set_addresses(address_source source, std::vector<multiaddr> addresses) {
  swarm_->loop.run(
      [&] { swarm_->change_own_addresses([&](own_addresses& book) { book.set(source, std::move(addresses)); }); });
}

void host::set_reachability(reachability found) {
  swarm_->loop.run([&] { swarm_->change_own_addresses([&](own_addresses& book) { book.set_reachability(found); }); });
}

peer_info host::reported_addresses(const peer_id& peer) {
  peer_info out;
  swarm_->loop.run([&] { out = swarm_->reported_addresses(peer); });
  return out;
}

loop::uv_loop& host::event_loop() {
  return swarm_->loop;
}

void host::connect(const peer_info& peer, address_scope scope, handler<void> done) {
  swarm_->loop.run([&] { swarm_->connect(peer, scope, std::move(done)); });
}

void host::dial(const peer_info& peer, const dial_options& how, handler<void> done) {
  swarm_->loop.run([&] { swarm_->dial_with(peer, how, std::move(done)); });
}

void host::set_peer_finder(peer_finder finder) {
  swarm_->loop.run([&] { swarm_->set_peer_finder(std::move(finder)); });
}

void host::set_address_finder(address_finder finder) {
  swarm_->loop.run([&] { swarm_->set_address_finder(std::move(finder)); });
}

void host::disconnect(const peer_id& peer) {
  swarm_->loop.run([this, peer] { swarm_->disconnect(peer); });
}

void host::resolve_peers(const multiaddr& dnsaddr, handler<std::vector<peer_info>> done) {
  swarm_->loop.run([&] { swarm_->resolve_peers(dnsaddr, std::move(done)); });
}

void host::accept_circuit(const stream_ptr& stop) {
  swarm_->loop.run([&] { swarm_->accept_circuit(stop); });
}

void host::protect(const peer_id& peer) {
  swarm_->loop.run([&] { swarm_->protected_peers.insert(peer); });
}

void host::unprotect(const peer_id& peer) {
  swarm_->loop.run([&] { swarm_->protected_peers.extract(peer); });
}

bool host::is_protected(const peer_id& peer) {
  bool found = false;
  swarm_->loop.run([&] { found = swarm_->protected_peers.contains(peer); });
  return found;
}

bool host::is_familiar(const peer_id& peer) {
  bool found = false;
  swarm_->loop.run([&] { found = swarm_->is_familiar(peer); });
  return found;
}

void host::mark(const peer_id& peer, peer_value value) {
  swarm_->loop.run([&] { swarm_->mark(peer, value); });
}

std::vector<peer_status> host::peers() {
  std::vector<peer_status> out;
  swarm_->loop.run([&] { out = swarm_->statuses(); });
  return out;
}

std::optional<peer_status> host::status_of(const peer_id& peer) {
  std::optional<peer_status> out;
  swarm_->loop.run([&] { out = swarm_->status_of(peer); });
  return out;
}

std::size_t host::subscribe(peer_listener listener) {
  std::size_t number = 0;
  swarm_->loop.run([&] {
    number = swarm_->next_subscription++;
    swarm_->subscribers[number] = std::move(listener);
  });
  return number;
}

void host::unsubscribe(std::size_t subscription) {
  swarm_->loop.run([&] {
    swarm_->subscribers.erase(subscription);
    swarm_->own_state_watchers.erase(subscription);
  });
}

status host::add_protocol(const std::string& protocol, stream_handler serve) {
  status outcome;
  swarm_->loop.run([&] {
    if (swarm_->handlers.try_emplace(protocol, std::move(serve)).second)
      swarm_->push_identify();
    else
      outcome = fail(errc::already_exists, "The host already serves this protocol.", protocol);
  });
  return outcome;
}

void host::remove_protocol(const std::string& protocol) {
  swarm_->loop.run([&] {
    if (swarm_->handlers.erase(protocol) > 0)
      swarm_->push_identify();
  });
}

void host::open_stream(const peer_id& peer, std::vector<std::string> protocols, handler<stream_ptr> done) {
  swarm_->loop.run([&] { swarm_->open_stream(peer, std::move(protocols), std::move(done)); });
}

void host::ping(const peer_id& peer, handler<std::chrono::microseconds> done) {
  open_stream(peer, {ping_protocol},
              [timeout = swarm_->options.limits.negotiation_timeout, done = std::move(done)](const auto& opened) {
                if (opened)
                  send_ping(*opened, timeout, done);
                else
                  done(opened.error());
              });
}

} // namespace weir::libp2p
