#include "adapters/port_mapping/port_mapper.hpp"

#include "adapters/libp2p/core/worker_pool.hpp"

#include <algorithm>
#include <future>

namespace weir::port_mapping {

namespace {

using libp2p::multiaddr;

struct mapping_outcome {
  std::vector<multiaddr> addresses;
  std::chrono::seconds min_lifetime = std::chrono::hours{24};
  std::string problem; ///< the first one
};

bool is_public_ip(const multiaddr& address) {
  return libp2p::in_scope(address, libp2p::address_scope::public_only);
}

/// A private IPv4 address needs a mapping, and a public IPv6 address a hole in the firewall.
std::optional<local_port> port_to_map(const multiaddr& listener, bool is_ip6) {
  const auto& parts = listener.parts();
  if (parts.size() < 2 || parts[0].code != (is_ip6 ? libp2p::address_code::ip6 : libp2p::address_code::ip4)
      || is_public_ip(listener) != is_ip6 || parts[0].value.starts_with("127."))
    return std::nullopt;
  return local_port{parts[0].value, static_cast<std::uint16_t>(std::stoi(parts[1].value)),
                    parts[1].code != libp2p::address_code::tcp};
}

/// Returns the listener's address with the IP address and the port of the lease.
result<multiaddr> outside_address(const multiaddr& listener, const local_port& port, const port_lease& lease) {
  const auto text = listener.text(), transport = std::string{port.is_udp ? "/udp/" : "/tcp/"};
  const auto rest = text.substr(text.find(transport) + transport.size() + std::to_string(port.number).size());
  const auto version = text.substr(0, std::string_view{"/ip4/"}.size());
  if (lease.ip.find('/') != std::string::npos)
    return fail(errc::malformed);
  return multiaddr::parse(version + lease.ip + transport + std::to_string(lease.number) + rest);
}

/// The mappings of one IP version. For the worker only.
class router_session {
public:
  explicit router_session(bool is_ip6) : is_ip6_{is_ip6} {}

  void renew(const std::vector<multiaddr>& listeners, const mapper_options& options, mapping_outcome& out) {
    const auto report = [&out](const std::string& problem) {
      if (out.problem.empty())
        out.problem = problem;
    };
    auto before = std::exchange(leases_, {});
    bool has_failed = false;
    for (const auto& listener : listeners) {
      const auto port = port_to_map(listener, is_ip6_);
      if (!port || leases_.size() >= port_mapper::max_mappings)
        continue;
      if (!router_) {
        auto found = options.find_router(is_ip6_);
        if (!found) {
          leases_ = std::move(before); // The same outside ports are requested next time.
          return report(found.error().message);
        }
        router_ = *std::move(found);
      }
      if (!router_->serves(port->ip))
        continue;
      const auto old = before.extract(*port);
      const auto lease = router_->map(*port, old ? old.mapped().number : port->number, options.lifetime);
      if (!lease) {
        has_failed = true;
        report(lease.error().message + (lease.error().value.empty() ? "" : " (" + lease.error().value + ")"));
        continue;
      }
      leases_[*port] = *lease;
      out.min_lifetime = std::min(out.min_lifetime, lease->lifetime);
      const auto address = outside_address(listener, *port, *lease);
      if (address)
        out.addresses.push_back(*address);
      if (!address || !is_public_ip(*address))
        report("The router has no public address itself, so there is another NAT behind it.");
    }
    release(before);
    if (leases_.empty() && router_ && !has_failed)
      report("The swarm does not listen on the router's network.");
    if (leases_.empty()) // After a restart, a router may answer at another URL.
      router_.reset();
  }

  void release_all() { release(std::exchange(leases_, {})); }

private:
  void release(const std::map<local_port, port_lease>& leases) const {
    if (router_)
      for (const auto& [port, lease] : leases)
        router_->unmap(port, lease);
  }

  bool is_ip6_;
  std::unique_ptr<nat_router> router_;
  std::map<local_port, port_lease> leases_;
};

struct router_sessions {
  mapping_outcome renew(const std::vector<multiaddr>& listeners) {
    mapping_outcome out;
    ip4.renew(listeners, options, out);
    ip6.renew(listeners, options, out);
    if (std::ranges::any_of(out.addresses, is_public_ip))
      out.problem.clear();
    else if (out.problem.empty())
      out.problem = "The swarm listens on no address that a router could forward to.";
    return out;
  }

  const mapper_options options;
  router_session ip4{false}, ip6{true};
};

} // namespace

router_finder router_finder_for(const std::string& protocol) {
  return [protocol](bool is_ip6) -> result<std::unique_ptr<nat_router>> {
    if (protocol == "natpmp" && is_ip6)
      return fail(errc::not_found, "NAT-PMP does not support IPv6.");
    if (protocol == "natpmp")
      return find_natpmp_router();
    if (protocol == "upnp" || is_ip6)
      return find_upnp_router(is_ip6);
    if (auto router = find_natpmp_router())
      return router;
    if (auto router = find_upnp_router(false))
      return router;
    return fail(errc::not_found, "No router answers NAT-PMP or UPnP.");
  };
}

struct port_mapper::state : std::enable_shared_from_this<state> {
  state(libp2p::host& on, mapper_options chosen)
      : owner{on}, sessions{std::make_shared<router_sessions>(router_sessions{std::move(chosen)})},
        timer{on.event_loop()}, worker{on.event_loop(), 1} {}

  void renew() {
    timer.stop();
    is_running = true;
    listeners = owner.own_state().listening;
    worker.submit([weak = weak_from_this(), kept = sessions, addresses = listeners]() -> loop::task {
      return [weak, outcome = kept->renew(addresses)] {
        if (const auto self = weak.lock(); self && !self->is_stopping)
          self->on_renewed(outcome);
      };
    });
  }

  void on_renewed(const mapping_outcome& outcome) {
    using std::chrono::milliseconds;
    is_running = false;
    problem = outcome.problem;
    owner.set_addresses(libp2p::address_source::mapped, outcome.addresses);
    const auto& options = sessions->options;
    const auto half_lifetime = std::max(milliseconds{outcome.min_lifetime} / 2, milliseconds{1'000});
    timer.start(outcome.addresses.empty() ? options.retry_interval : std::min(options.renew_interval, half_lifetime),
                [this] { renew(); });
    on_own_state();
  }

  void on_own_state() {
    if (!is_running && owner.own_state().listening != listeners)
      renew();
  }

  libp2p::host& owner;
  std::shared_ptr<router_sessions> sessions;
  loop::timer timer;
  libp2p::worker_pool worker;
  std::vector<multiaddr> listeners; ///< of the last attempt
  std::string problem;
  std::size_t subscription = 0;
  bool is_running = false, is_stopping = false;
};

port_mapper::port_mapper(libp2p::host& owner, mapper_options options) : host_{owner} {
  host_.event_loop().run([&] {
    state_ = std::make_shared<state>(owner, std::move(options));
    state_->subscription = host_.watch_own_state([self = state_.get()] { self->on_own_state(); });
    state_->renew();
  });
}

port_mapper::~port_mapper() {
  const auto released = std::make_shared<std::promise<void>>();
  const auto done = released->get_future();
  host_.event_loop().run([&] {
    host_.unsubscribe(state_->subscription);
    state_->timer.stop();
    state_->is_stopping = true;
    host_.set_addresses(libp2p::address_source::mapped, {});
    state_->worker.submit([released, kept = state_->sessions]() -> loop::task {
      kept->ip4.release_all();
      kept->ip6.release_all();
      released->set_value();
      return [] {};
    });
  });
  done.wait_for(state_->sessions->options.release_timeout);
  host_.event_loop().run([this] { state_.reset(); });
}

std::string port_mapper::problem() {
  std::string out;
  host_.event_loop().run([&] { out = state_->problem; });
  return out;
}

} // namespace weir::port_mapping
