#pragma once
// Finds out whether peers can dial the host. It asks connected AutoNAT v2 servers to dial each of the host's
// `own_status::candidates`, and sets the host's confirmed addresses and its reachability from the majority of their
// answers. The threading rules are those of `host`.
#include "adapters/libp2p/host/host.hpp"

namespace weir::libp2p {

struct autonat_client_options {
  address_scope scope = address_scope::public_only; ///< of the servers that are asked
  std::size_t servers = 3;                          ///< for each address, all in different IP ranges
  milliseconds timeout{20'000};                     ///< for each response
  milliseconds pause{1'000};                        ///< between two addresses
  milliseconds recheck_interval{600'000};
  milliseconds retry_interval{60'000}; ///< after fewer than two servers agreed
};

class autonat_client {
public:
  /// errc::already_exists if the host has one.
  static result<std::unique_ptr<autonat_client>> start(host& owner, const autonat_client_options& options = {});
  autonat_client(const autonat_client&) = delete;
  autonat_client& operator=(const autonat_client&) = delete;
  ~autonat_client();

private:
  struct state;
  explicit autonat_client(host& owner) : host_{owner} {}

  host& host_;
  std::shared_ptr<state> state_;
};

} // namespace weir::libp2p
