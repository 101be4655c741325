#pragma once
// The IP addresses of the machine, and the kernel's notifications of changes to them. Loop thread only.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/loop/uv_loop.hpp"

namespace weir::libp2p {

/// The addresses of the interfaces that are up, without link-local IPv6 addresses. errc::io.
result<std::vector<multiaddr>> interface_addresses();

class interface_watcher {
public:
  /// Calls `changed` after an address or an interface has changed. Without netlink sockets it is never called.
  interface_watcher(loop::uv_loop& loop, loop::task changed);
  interface_watcher(const interface_watcher&) = delete;
  interface_watcher& operator=(const interface_watcher&) = delete;
  ~interface_watcher();

private:
  struct impl;
  impl* impl_ = nullptr; ///< outlives this object until libuv has closed the handle
};

} // namespace weir::libp2p
