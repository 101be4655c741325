#pragma once
// The remote API (node/api/rpc) of a running node.
#include "node/config/listeners.hpp"
#include "node/operations/core/services.hpp"

#include <caf/actor_system.hpp>

#include <filesystem>
#include <map>
#include <memory>
#include <string>

namespace weir {

class remote {
public:
  /// Listens and serves. `data` is the node's folder.
  static result<std::unique_ptr<remote>> start(caf::actor_system& system, api::services& node,
                                               const listener_memory& memory, const std::filesystem::path& data);
  ~remote(); ///< stops
  void stop();
  /// What the chain said of itself, once that is known. Any thread.
  void know_network(const std::string& name);

  std::uint16_t port() const;
  /// "capnp": HOST:PORT of TCP; "socket": path of the unix socket.
  std::map<std::string, std::string> addresses() const;

private:
  struct impl;
  explicit remote(std::unique_ptr<impl> i);
  std::unique_ptr<impl> impl_;
};

} // namespace weir
