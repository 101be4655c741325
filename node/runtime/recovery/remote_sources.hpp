#pragma once
// The chain, the explorer and the providers as a recovery reads them: through the node's own clients, with their rate
// limits and their guard against private addresses, but in blocking calls.
#include "actors/recovery/rebuild/sources.hpp"
#include "node/config/options.hpp"

#include <filesystem>
#include <memory>

namespace weir::recovery {

/// How the deals of an address are found.
struct deal_listing {
  std::string explorer; ///< base URL of a server with Filfox's API; empty: the chain node's market state
  bool is_enabled = true;
};

/// A chain that has nothing, at the epoch of a node without a network.
sources sources_without_chain(std::function<void(const std::string&)> progress);

class remote_sources {
public:
  /// Waits for the chain node. `options` has its URL, token file and rate. The chain client keeps a file in `folder`.
  /// errc::out_of_sync if the chain node is behind, because deals would then look terminated.
  static result<std::unique_ptr<remote_sources>> open(const node_options& options, const deal_listing& listing,
                                                      const std::filesystem::path& folder,
                                                      std::function<void(const std::string&)> progress);
  remote_sources(const remote_sources&) = delete;
  remote_sources& operator=(const remote_sources&) = delete;
  ~remote_sources();

  const sources& get() const { return sources_; }
  const cid& genesis() const { return genesis_; }
  /// The entry of the registry of warm storage. errc::not_found.
  result<warm::provider_info> warm_provider(const eth_address& account) const;

private:
  struct clients;
  remote_sources();

  std::unique_ptr<clients> clients_;
  sources sources_;
  cid genesis_;
};

} // namespace weir::recovery
