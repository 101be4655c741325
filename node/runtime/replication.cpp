#include "node/runtime/replication.hpp"

#include "actors/model/replicas/components.hpp"
#include "adapters/cluster/kubo_backend.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/runtime/disk_probe.hpp"
#include "node/runtime/process_figures.hpp"
#include "storage/blocks/block_store.hpp"

namespace weir::cluster {

namespace {

/// Listing the pieces is slow when there are many, so it is repeated only when their folder has changed.
class piece_folder_size {
public:
  explicit piece_folder_size(std::filesystem::path folder) : folder_{std::move(folder)} {}

  std::uint64_t bytes() {
    const std::lock_guard lock{mutex_};
    std::error_code failed;
    if (const auto changed = last_write_time(folder_, failed); std::exchange(changed_, changed) != changed) {
      bytes_ = 0;
      for (std::filesystem::directory_iterator file{folder_, failed}; !failed && file != end(file);
           file.increment(failed))
        if (std::error_code gone; const auto size = file->file_size(gone))
          bytes_ += gone ? 0 : size;
    }
    return bytes_;
  }

private:
  std::filesystem::path folder_;
  std::mutex mutex_;
  std::filesystem::file_time_type changed_;
  std::uint64_t bytes_ = 0;
};

} // namespace

result<std::shared_ptr<replication_context>> make_replication(const node_options& options,
                                                              const std::filesystem::path& data,
                                                              const std::filesystem::path& pieces,
                                                              const std::shared_ptr<api::ipfs_services>& ipfs) {
  auto made = std::make_shared<replication_context>();
  made->parts = std::make_shared<components>();
  auto& probes = made->parts->probes;
  probes.usage = [data, blocks = ipfs->blocks, limit = options.cluster.disk_limit,
                  folder = std::make_shared<piece_folder_size>(pieces)] {
    const auto used = blocks->own_bytes() + folder->bytes(), disk = free_bytes(data);
    const auto free = disk - std::min(disk, member_reserved_bytes);
    return repo_usage{used, limit == 0 ? free : std::min(free, limit - std::min(limit, used))};
  };
  probes.settings = settings_in_force(options);
  if (ipfs->host) {
    probes.bytes_transferred = [ipfs] {
      const auto stats = ipfs->bitswap->stats();
      return stats.bytes_sent + stats.bytes_received;
    };
    probes.swarm_peers = [ipfs] {
      std::vector<std::string> ids;
      for (const auto& peer : ipfs->host->peers())
        ids.push_back(peer.info.id.text());
      return ids;
    };
    probes.connect = [ipfs](const std::string& address) {
      if (const auto peer = libp2p::peer_info::parse(address))
        ipfs->host->connect(*peer, libp2p::address_scope::any, [](const status&) {});
    };
  }
  if (!options.cluster.ipfs_api.empty()) {
    const auto file = data / "cluster-ipfs-credentials";
    std::error_code ignored;
    WEIR_TRY(auto who, clients::read_credentials(exists(file, ignored) ? file.string() : ""));
    made->parts->kubo = make_kubo_backend(options.cluster.ipfs_api, std::move(who), ipfs->blocks,
                                          std::chrono::seconds{options.fetch_timeout_s});
  }
  return made;
}

} // namespace weir::cluster
