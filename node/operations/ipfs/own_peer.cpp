#include "node/operations/ipfs/own_peer.hpp"

#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api {

result<own_peer> own_peer::of(const services& node) {
  if (const auto& host = node.ipfs->host)
    return own_peer{host->self().id().text(), host->self().key().encoded(), host->info().texts()};
  WEIR_TRY(const auto stored, libp2p::identity::load_or_create(node.ipfs->identity_file));
  return own_peer{stored.id().text(), stored.key().encoded(), {}};
}

std::vector<std::string> own_peer::listen_addresses() const {
  auto plain = addresses;
  for (auto& address : plain)
    address.erase(address.rfind("/p2p/"));
  return plain;
}

} // namespace weir::api
