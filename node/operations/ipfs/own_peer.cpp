#include "node/operations/ipfs/own_peer.hpp"

#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api {

task<own_peer> own_peer::load(const context& c) {
  if (const auto known = c.node->ipfs->known_self())
    return *known;
  return c.run_blocking(pool_lane::file, [ipfs = c.node->ipfs] { return ipfs->load_self(); });
}

std::vector<std::string> own_peer::listen_addresses() const {
  auto plain = addresses;
  for (auto& address : plain)
    address.erase(address.rfind("/p2p/"));
  return plain;
}

} // namespace weir::api
