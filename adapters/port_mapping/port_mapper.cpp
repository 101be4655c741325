#include "adapters/port_mapping/port_mapper.hpp"

#include "adapters/libp2p/core/worker_pool.hpp"

#include <algorithm>
#include <future>

namespace weir::port_mapping {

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
      : owner{on}, options{std::move(chosen)}, session{std::make_shared<mapping_session>(options.find_router,
                                                                                         options.lifetime)},
        timer{on.event_loop()}, worker{on.event_loop(), 1} {}

  void renew() {
    timer.stop();
    is_running = true;
    listeners = owner.own_state().listening;
    worker.submit([weak = weak_from_this(), kept = session, addresses = listeners]() -> loop::task {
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
  const mapper_options options;
  std::shared_ptr<mapping_session> session; ///< for the worker, which may outlive this object
  loop::timer timer;
  libp2p::worker_pool worker;
  std::vector<libp2p::multiaddr> listeners; ///< of the last attempt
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
    state_->worker.submit([released, kept = state_->session]() -> loop::task {
      kept->release();
      released->set_value();
      return [] {};
    });
  });
  done.wait_for(state_->options.release_timeout);
  host_.event_loop().run([this] { state_.reset(); });
}

std::string port_mapper::problem() {
  std::string out;
  host_.event_loop().run([&] { out = state_->problem; });
  return out;
}

} // namespace weir::port_mapping
