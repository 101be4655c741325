#pragma once
// Starts the node's router and connects it to the fetcher. It starts after the libp2p host and stops before it.
#include "node/operations/routing/routing_services.hpp"

#include <filesystem>

namespace weir::routing {
class router;
}

namespace weir {

class routing_runtime {
public:
  /// `devnet_url` is the control URL of an embedded devnet, which is also its IPNI indexer, or empty.
  static result<std::unique_ptr<routing_runtime>> start(caf::actor_system& system, const node_options& options,
                                                        const std::filesystem::path& data,
                                                        std::shared_ptr<records::record_store> records,
                                                        api::ipfs_services& ipfs, const std::string& devnet_url);
  explicit routing_runtime(api::ipfs_services& ipfs);
  ~routing_runtime();

  std::shared_ptr<api::routing_services> services = std::make_shared<api::routing_services>();

private:
  api::ipfs_services& ipfs_;
  std::unique_ptr<routing::router> router_;
};

} // namespace weir
