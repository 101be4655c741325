#include "adapters/libp2p/quic/udp_socket.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <uv.h>

#include <linux/errqueue.h>
#include <netinet/udp.h>
#include <unistd.h>

namespace weir::libp2p::quic {

namespace {

constexpr int udp_buffer_size = 4 << 20; ///< the kernel reduces it to net.core.rmem_max and wmem_max
constexpr int udp_reads_per_turn = 64;   ///< then the other sockets get a turn

template <class Address>
Address& view_as(sockaddr_storage& address) {
  return *reinterpret_cast<Address*>(&address);
}

template <class Address>
const Address& view_as(const sockaddr_storage& address) {
  return *reinterpret_cast<const Address*>(&address);
}

bool set_udp_option(int descriptor, int level, int name, int value) {
  return setsockopt(descriptor, level, name, &value, sizeof value) == 0;
}

/// A datagram with its address and its control messages.
struct udp_message {
  udp_message(sockaddr_storage& name, bytes_view data) : part{const_cast<std::uint8_t*>(data.data()), data.size()} {
    header.msg_name = &name;
    header.msg_namelen = sizeof name;
    header.msg_iov = &part;
    header.msg_iovlen = 1;
    header.msg_control = control.data();
    header.msg_controllen = control.size();
  }
  udp_message(const udp_message&) = delete;
  udp_message& operator=(const udp_message&) = delete;

  template <class Value>
  std::optional<Value> find(int level, int type) {
    for (auto* next = CMSG_FIRSTHDR(&header); next; next = CMSG_NXTHDR(&header, next)) {
      if (next->cmsg_level == level && next->cmsg_type == type && next->cmsg_len >= CMSG_LEN(sizeof(Value))) {
        Value value{};
        std::memcpy(&value, CMSG_DATA(next), sizeof value);
        return value;
      }
    }
    return std::nullopt;
  }

  template <class Value>
  void add(int level, int type, const Value& value) {
    cmsghdr head{};
    head.cmsg_len = CMSG_LEN(sizeof value);
    head.cmsg_level = level;
    head.cmsg_type = type;
    std::memcpy(control.data() + added, &head, sizeof head);
    std::memcpy(control.data() + added + CMSG_LEN(0), &value, sizeof value);
    added += CMSG_SPACE(sizeof value);
  }

  msghdr header{};
  iovec part;
  alignas(cmsghdr) std::array<std::uint8_t, 256> control{};
  std::size_t added = 0;
};

} // namespace

socklen_t size_of(const sockaddr_storage& address) {
  return address.ss_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
}

bool same_ip(const sockaddr_storage& first, const sockaddr_storage& second) {
  if (first.ss_family != second.ss_family)
    return false;
  if (first.ss_family == AF_INET)
    return view_as<sockaddr_in>(first).sin_addr.s_addr == view_as<sockaddr_in>(second).sin_addr.s_addr;
  return std::ranges::equal(view_as<sockaddr_in6>(first).sin6_addr.s6_addr,
                            view_as<sockaddr_in6>(second).sin6_addr.s6_addr);
}

bool is_wildcard(const sockaddr_storage& address) {
  sockaddr_storage any{};
  any.ss_family = address.ss_family;
  return same_ip(address, any);
}

result<sockaddr_storage> source_for(const sockaddr_storage& remote) {
  const int probe = ::socket(remote.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  sockaddr_storage source{};
  socklen_t size = sizeof source;
  const bool has_route = probe >= 0 && ::connect(probe, &view_as<sockaddr>(remote), size_of(remote)) == 0
                         && getsockname(probe, &view_as<sockaddr>(source), &size) == 0;
  const int problem = errno;
  if (probe >= 0)
    ::close(probe);
  if (!has_route)
    return fail(errc::unreachable, std::string{"The connection to the peer failed: "} + uv_strerror(-problem) + ".");
  return source;
}

struct udp_socket::poller {
  uv_poll_t handle{};
  udp_socket* owner = nullptr;
};

result<std::unique_ptr<udp_socket>> udp_socket::bind(loop::uv_loop& loop, const sockaddr_storage& address,
                                                     callbacks events) {
  const auto refused = [&](int code) {
    const auto shown = address_at(address, transport_kind::quic);
    return fail(errc::io, std::string{"Cannot listen on the swarm address: "} + uv_strerror(code) + ".",
                shown ? shown->text() : "");
  };
  const int descriptor = ::socket(address.ss_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor < 0)
    return refused(-errno);
  std::unique_ptr<udp_socket> out{new udp_socket{descriptor, std::move(events)}};
  // QUIC finds the path's MTU itself, and its datagrams must not be fragmented.
  if (address.ss_family == AF_INET) {
    set_udp_option(descriptor, IPPROTO_IP, IP_PKTINFO, 1);
    set_udp_option(descriptor, IPPROTO_IP, IP_RECVERR, 1);
    set_udp_option(descriptor, IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE);
  } else {
    set_udp_option(descriptor, IPPROTO_IPV6, IPV6_V6ONLY, 1);
    set_udp_option(descriptor, IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
    set_udp_option(descriptor, IPPROTO_IPV6, IPV6_RECVERR, 1);
    set_udp_option(descriptor, IPPROTO_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_PROBE);
  }
  set_udp_option(descriptor, SOL_SOCKET, SO_RCVBUF, udp_buffer_size);
  set_udp_option(descriptor, SOL_SOCKET, SO_SNDBUF, udp_buffer_size);
  set_udp_option(descriptor, IPPROTO_UDP, UDP_GRO, 1);
  out->can_segment_ = set_udp_option(descriptor, IPPROTO_UDP, UDP_SEGMENT, 0);
  socklen_t size = sizeof out->bound_;
  if (::bind(descriptor, &view_as<sockaddr>(address), size_of(address)) != 0
      || getsockname(descriptor, &view_as<sockaddr>(out->bound_), &size) != 0)
    return refused(-errno);

  auto created = std::make_unique<poller>();
  if (const int code = uv_poll_init(loop.raw(), &created->handle, descriptor); code != 0)
    return refused(code);
  created->handle.data = created.get();
  created->owner = out.get();
  out->poller_ = created.release();
  out->start_polling();
  return out;
}

udp_socket::~udp_socket() {
  if (poller_)
    uv_close(reinterpret_cast<uv_handle_t*>(&poller_->handle),
             [](uv_handle_t* handle) { delete static_cast<poller*>(handle->data); });
  ::close(descriptor_);
}

void udp_socket::start_polling() {
  uv_poll_start(&poller_->handle, UV_READABLE, [](uv_poll_t* handle, int problem, int) {
    auto& self = *static_cast<poller*>(handle->data)->owner;
    if (problem != 0) { // libuv stops polling a socket that has an error queued
      self.start_polling();
      self.receive_errors();
    }
    self.receive();
  });
}

void udp_socket::receive() {
  thread_local bytes buffer(64 << 10); // each read is consumed before the next begins
  for (int i = 0; i < udp_reads_per_turn; ++i) {
    udp_path path{bound_, {}};
    udp_message message{path.remote, buffer};
    const auto size = recvmsg(descriptor_, &message.header, 0);
    if (size < 0 && errno == EAGAIN)
      return;
    if (size <= 0)
      continue;
    if (const auto to = message.find<in_pktinfo>(IPPROTO_IP, IP_PKTINFO))
      view_as<sockaddr_in>(path.local).sin_addr = to->ipi_addr;
    else if (const auto to6 = message.find<in6_pktinfo>(IPPROTO_IPV6, IPV6_PKTINFO))
      view_as<sockaddr_in6>(path.local).sin6_addr = to6->ipi6_addr;
    const int merged = message.find<int>(IPPROTO_UDP, UDP_GRO).value_or(0);
    const auto segment_size = static_cast<std::size_t>(merged > 0 ? merged : size);
    for (bytes_view rest{buffer.data(), static_cast<std::size_t>(size)}; !rest.empty();) {
      const auto datagram = rest.first(std::min(segment_size, rest.size()));
      rest = rest.subspan(datagram.size());
      events_.on_datagram(*this, path, datagram);
    }
  }
}

void udp_socket::receive_errors() {
  for (int i = 0; i < udp_reads_per_turn; ++i) {
    std::array<std::uint8_t, 128> quoted{};
    sockaddr_storage remote{};
    udp_message message{remote, quoted};
    const auto size = recvmsg(descriptor_, &message.header, MSG_ERRQUEUE);
    if (size < 0)
      return;
    const auto report = bound_.ss_family == AF_INET ? message.find<sock_extended_err>(IPPROTO_IP, IP_RECVERR)
                                                    : message.find<sock_extended_err>(IPPROTO_IPV6, IPV6_RECVERR);
    if (report && report->ee_errno != EMSGSIZE)
      events_.on_undeliverable({quoted.data(), static_cast<std::size_t>(size)});
  }
}

void udp_socket::send(const udp_path& path, bytes_view data, std::size_t segment_size) {
  // A send also fails if it picks up the ICMP error of an earlier datagram to any peer, so each has two tries.
  if (can_segment_ && data.size() > segment_size) {
    const int problem = send_message(path, data, segment_size);
    if (problem == 0 || problem == EAGAIN)
      return;
    can_segment_ = problem != EIO; // the device cannot compute checksums
  }
  while (!data.empty()) {
    const auto datagram = data.first(std::min(segment_size, data.size()));
    data = data.subspan(datagram.size());
    if (send_message(path, datagram, datagram.size()) != 0)
      send_message(path, datagram, datagram.size());
  }
}

int udp_socket::send_message(const udp_path& path, bytes_view data, std::size_t segment_size) const {
  auto remote = path.remote;
  udp_message message{remote, data};
  if (data.size() > segment_size)
    message.add(IPPROTO_UDP, UDP_SEGMENT, static_cast<std::uint16_t>(segment_size));
  // An answer leaves from the address that the peer sent to, also on a machine that has several.
  if (path.local.ss_family == AF_INET)
    message.add(IPPROTO_IP, IP_PKTINFO, in_pktinfo{0, view_as<sockaddr_in>(path.local).sin_addr, {}});
  else
    message.add(IPPROTO_IPV6, IPV6_PKTINFO, in6_pktinfo{view_as<sockaddr_in6>(path.local).sin6_addr, 0});
  message.header.msg_namelen = size_of(remote);
  message.header.msg_controllen = message.added;
  return sendmsg(descriptor_, &message.header, 0) < 0 ? errno : 0;
}

} // namespace weir::libp2p::quic
