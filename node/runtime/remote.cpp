#include "node/runtime/remote.hpp"

#include "node/api/rpc/server.hpp"

#include <mutex>

namespace weir {

namespace {

constexpr std::string_view socket_name = "rpc.sock";

/// The name of the network; learnt late, on another thread.
struct network_name {
  std::mutex mutex;
  std::string text = "none";

  std::string get() {
    std::lock_guard lock{mutex};
    return text;
  }
};

} // namespace

struct remote::impl {
  std::unique_ptr<rpc::server> server;
  std::shared_ptr<network_name> network = std::make_shared<network_name>();
  std::string host;
  std::filesystem::path socket;
};

remote::remote(std::unique_ptr<impl> i) : impl_{std::move(i)} {}
remote::~remote() = default;

result<std::unique_ptr<remote>> remote::start(caf::actor_system& system, api::services& node,
                                              const listener_memory& memory, const std::filesystem::path& data) {
  const auto& options = node.options;
  auto i = std::make_unique<impl>();
  auto place = memory.place_of("capnp", options.rpc);
  i->host = place.host;
  i->socket = data / socket_name;
  auto network = [name = i->network] { return name->get(); };
  rpc::server_options wish{i->socket, place.host, place.port, options.rpc_cert, options.rpc_key};
  auto started = rpc::server::start(system, wish, node, network);
  if (!started && place.any && place.port != 0) {
    wish.port = 0;
    started = rpc::server::start(system, std::move(wish), node, network);
  }
  if (!started)
    return started.error();
  i->server = *std::move(started);
  return std::unique_ptr<remote>{new remote{std::move(i)}};
}

void remote::stop() {
  impl_->server->stop();
}

void remote::know_network(const std::string& name) {
  std::lock_guard lock{impl_->network->mutex};
  impl_->network->text = name;
}

std::uint16_t remote::port() const {
  return impl_->server->port();
}

std::map<std::string, std::string> remote::addresses() const {
  auto host = impl_->host.find(':') == std::string::npos ? impl_->host : "[" + impl_->host + "]";
  return {{"capnp", host + ":" + std::to_string(port())}, {"socket", impl_->socket.string()}};
}

} // namespace weir
