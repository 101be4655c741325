#pragma once
#include "node/config/options.hpp"

#include <filesystem>
#include <memory>

namespace weir::api {
struct ipfs_services;
}

namespace weir::cluster {

struct replication_context;

/// Gives the replication components their view of the disk, the swarm and the Kubo daemon. The tree adds the actors.
result<std::shared_ptr<replication_context>> make_replication(const node_options& options,
                                                              const std::filesystem::path& data,
                                                              const std::filesystem::path& pieces,
                                                              const std::shared_ptr<api::ipfs_services>& ipfs);

} // namespace weir::cluster
