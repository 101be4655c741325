// Replaces the HTTP server of adapters/http with a listener of the simulated network.
#include "adapters/http/server.hpp"
#include "tests/sim/network/connection.hpp"

namespace weir::sim {

namespace {

std::map<std::uint16_t, std::shared_ptr<listener>> listeners;
std::uint16_t last_chosen_port = 40'000;

} // namespace

std::shared_ptr<listener> find_listener(std::uint16_t port) {
  const auto found = listeners.find(port);
  return found != listeners.end() ? found->second : nullptr;
}

} // namespace weir::sim

namespace weir::http {

struct server::core {
  loop::uv_loop* owner = nullptr;
  bound_address wanted;
  std::shared_ptr<sim::listener> listening;
};

server::server(loop::uv_loop& owner, server_options options, handler on_request) : core_{std::make_shared<core>()} {
  core_->owner = &owner;
  core_->wanted = {std::move(options.host), options.port};
  core_->listening = std::make_shared<sim::listener>(
      sim::listener{{&sim::current_machine(), sim::queue_of(owner)}, std::move(on_request)});
}

server::~server() { // NOLINT(bugprone-exception-escape): every connection has a shared owner
  stop();
}

result<bound_address> server::listen() {
  auto bound = core_->wanted;
  if (bound.port == 0)
    bound.port = ++sim::last_chosen_port;
  if (!sim::listeners.emplace(bound.port, core_->listening).second)
    return fail(errc::already_exists, "The port is in use.", bound.text());
  core_->listening->port = bound.port;
  return bound;
}

void server::stop() {
  auto& state = *core_->listening;
  if (sim::listeners.erase(std::exchange(state.port, 0)) == 0)
    return;
  for (const auto& each : std::exchange(state.connections, {}))
    if (const auto open = each.lock())
      open->close();
  core_->owner->run([&state] { state.on_request = nullptr; });
}

server_figures server::figures() {
  return {.connections = core_->listening->connections.size()};
}

} // namespace weir::http
