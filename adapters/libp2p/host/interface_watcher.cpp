#include "adapters/libp2p/host/interface_watcher.hpp"

#include <array>
#include <span>
#include <uv.h>

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <unistd.h>

namespace weir::libp2p {

result<std::vector<multiaddr>> interface_addresses() {
  uv_interface_address_t* interfaces = nullptr;
  int count = 0;
  if (const int code = uv_interface_addresses(&interfaces, &count); code != 0)
    return fail(errc::io, "The network interfaces cannot be listed.", uv_strerror(code));
  std::vector<multiaddr> out;
  for (const auto& interface : std::span{interfaces, static_cast<std::size_t>(count)}) {
    const auto* name = reinterpret_cast<const sockaddr*>(&interface.address);
    std::array<char, INET6_ADDRSTRLEN> ip{};
    if (uv_ip_name(name, ip.data(), ip.size()) != 0 || std::string_view{ip.data()}.starts_with("fe80:"))
      continue;
    if (auto address = multiaddr::parse((name->sa_family == AF_INET ? "/ip4/" : "/ip6/") + std::string{ip.data()}))
      out.push_back(*std::move(address));
  }
  uv_free_interface_addresses(interfaces, count);
  return out;
}

struct interface_watcher::impl {
  /// The content of the notifications is not needed, since the owner lists the interfaces again.
  static void on_readable(uv_poll_t* handle, int code, int /* events */) {
    auto& self = *static_cast<impl*>(handle->data);
    std::array<char, 64> ignored{};
    while (recv(self.descriptor, ignored.data(), ignored.size(), 0) >= 0 || errno == ENOBUFS) {
    }
    if (code < 0) // libuv stops the handle when the socket's queue has overflowed.
      uv_poll_start(handle, UV_READABLE, on_readable);
    self.changed();
  }

  int descriptor;
  loop::task changed;
  uv_poll_t poll{};
};

interface_watcher::interface_watcher(loop::uv_loop& loop, loop::task changed) {
  const int descriptor = ::socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
  if (descriptor < 0)
    return;
  sockaddr_nl groups{};
  groups.nl_family = AF_NETLINK;
  groups.nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR;
  auto created = std::make_unique<impl>(impl{descriptor, std::move(changed)});
  if (::bind(descriptor, reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0
      || uv_poll_init(loop.raw(), &created->poll, descriptor) != 0) {
    ::close(descriptor);
    return;
  }
  impl_ = created.release();
  impl_->poll.data = impl_;
  uv_poll_start(&impl_->poll, UV_READABLE, impl::on_readable);
}

interface_watcher::~interface_watcher() {
  if (impl_ == nullptr)
    return;
  uv_close(reinterpret_cast<uv_handle_t*>(&impl_->poll), [](uv_handle_t* handle) {
    const std::unique_ptr<impl> closed{static_cast<impl*>(handle->data)};
    ::close(closed->descriptor);
  });
}

} // namespace weir::libp2p
