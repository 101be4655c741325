#include "adapters/libp2p/transport/socket.hpp"

#include <uv.h>

#include <unistd.h>

namespace weir::libp2p {

namespace {

constexpr std::size_t socket_read_size = 256 << 10;

error socket_error(int code) {
  if (code == UV_EOF)
    return fail(errc::unreachable, "The peer closed the connection.");
  return fail(errc::unreachable, std::string{"The connection to the peer failed: "} + uv_strerror(code) + ".");
}

error not_tcp(const multiaddr& address) {
  return fail(errc::unsupported, "The address must have the form /ip4/IP/tcp/PORT or /ip6/IP/tcp/PORT.",
              address.text());
}

uv_buf_t uv_buffer(bytes_view data) {
  return uv_buf_init(const_cast<char*>(reinterpret_cast<const char*>(data.data())), static_cast<unsigned>(data.size()));
}

struct pending_write {
  uv_write_t request{};
  bytes data;
};

} // namespace

struct tcp_socket::impl {
  loop::uv_loop& loop;
  uv_tcp_t handle{};
  uv_connect_t connecting{};
  bool closed = false;
  std::function<void(std::unique_ptr<tcp_socket>)> on_accept;
  handler<void> on_connect;
  callbacks events;

  uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&handle); }
  static impl& of(uv_stream_t* stream) { return *static_cast<impl*>(stream->data); }

  result<multiaddr> address(int (*query)(const uv_tcp_t*, sockaddr*, int*)) const {
    sockaddr_storage name{};
    int size = sizeof name;
    if (int code = query(&handle, reinterpret_cast<sockaddr*>(&name), &size); code != 0)
      return socket_error(code);
    return from_socket_address(name);
  }
};

tcp_socket::tcp_socket(loop::uv_loop& loop) : impl_{new impl{loop}} {
  uv_tcp_init(loop.raw(), &impl_->handle);
  impl_->handle.data = impl_;
}

tcp_socket::~tcp_socket() {
  impl_->closed = true;
  uv_close(reinterpret_cast<uv_handle_t*>(&impl_->handle),
           [](uv_handle_t* handle) { delete static_cast<impl*>(handle->data); });
}

result<multiaddr> tcp_socket::listen(const multiaddr& address,
                                     std::function<void(std::unique_ptr<tcp_socket>)> on_accept) {
  auto name = to_socket_address(address);
  if (!name)
    return not_tcp(address);
  impl_->on_accept = std::move(on_accept);
  unsigned flags = name->ss_family == AF_INET6 ? unsigned{UV_TCP_IPV6ONLY} : 0U;
  int code = uv_tcp_bind(&impl_->handle, reinterpret_cast<const sockaddr*>(&*name), flags);
  if (code == 0)
    code = uv_listen(impl_->stream(), SOMAXCONN, [](uv_stream_t* listener, int problem) {
      if (problem != 0)
        return;
      auto& self = impl::of(listener);
      auto accepted = std::make_unique<tcp_socket>(self.loop);
      if (uv_accept(listener, accepted->impl_->stream()) == 0)
        self.on_accept(std::move(accepted));
    });
  if (code != 0)
    return fail(errc::io, std::string{"Cannot listen on the swarm address: "} + uv_strerror(code) + ".",
                address.text());
  return impl_->address(uv_tcp_getsockname);
}

/// The listener allows sharing only for this moment. Otherwise a second program could listen on its port unnoticed.
bool tcp_socket::share_port_of(const tcp_socket& listener) {
  sockaddr_storage name{};
  int size = sizeof name, listening = -1;
  if (uv_tcp_getsockname(&listener.impl_->handle, reinterpret_cast<sockaddr*>(&name), &size) != 0
      || uv_fileno(reinterpret_cast<const uv_handle_t*>(&listener.impl_->handle), &listening) != 0)
    return false;
  const int own = ::socket(name.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (own < 0)
    return false;
  const auto set = [](int descriptor, int level, int option, int value) {
    return setsockopt(descriptor, level, option, &value, sizeof value) == 0;
  };
  const bool is_bound = (name.ss_family == AF_INET || set(own, IPPROTO_IPV6, IPV6_V6ONLY, 1))
                        && set(own, SOL_SOCKET, SO_REUSEADDR, 1) && set(own, SOL_SOCKET, SO_REUSEPORT, 1)
                        && set(listening, SOL_SOCKET, SO_REUSEPORT, 1)
                        && ::bind(own, reinterpret_cast<const sockaddr*>(&name), static_cast<socklen_t>(size)) == 0;
  set(listening, SOL_SOCKET, SO_REUSEPORT, 0);
  if (is_bound && uv_tcp_open(&impl_->handle, own) == 0)
    return true;
  ::close(own);
  return false;
}

status tcp_socket::connect(const multiaddr& address, handler<void> done) {
  auto name = to_socket_address(address);
  if (!name)
    return not_tcp(address);
  impl_->on_connect = std::move(done);
  int code = uv_tcp_connect(&impl_->connecting, &impl_->handle, reinterpret_cast<const sockaddr*>(&*name),
                            [](uv_connect_t* request, int outcome) {
                              if (auto& self = impl::of(request->handle); !self.closed)
                                self.on_connect(outcome == 0 ? status{} : socket_error(outcome));
                            });
  return code == 0 ? status{} : socket_error(code);
}

status tcp_socket::start_reading(callbacks events) {
  impl_->events = std::move(events);
  uv_tcp_nodelay(&impl_->handle, 1);
  int code = uv_read_start(
      impl_->stream(),
      [](uv_handle_t*, std::size_t, uv_buf_t* out) {
        thread_local bytes shared(socket_read_size); // each read is consumed before the next begins
        *out = uv_buffer(shared);
      },
      [](uv_stream_t* stream, ssize_t size, const uv_buf_t* buffer) {
        auto& self = impl::of(stream);
        if (size > 0 && !self.closed)
          self.events.on_data(as_bytes({buffer->base, static_cast<std::size_t>(size)}));
        else if (size < 0 && !self.closed)
          self.events.on_end(socket_error(static_cast<int>(size)));
      });
  return code == 0 ? status{} : socket_error(code);
}

status tcp_socket::write(bytes_view data) {
  if (data.empty())
    return {};
  auto buffer = uv_buffer(data);
  int sent = uv_try_write(impl_->stream(), &buffer, 1);
  if (sent < 0 && sent != UV_EAGAIN)
    return socket_error(sent);
  data = data.subspan(sent > 0 ? static_cast<std::size_t>(sent) : 0);
  if (data.empty())
    return {};
  auto* pending = new pending_write{{}, to_bytes(data)};
  pending->request.data = pending;
  buffer = uv_buffer(pending->data);
  int code = uv_write(&pending->request, impl_->stream(), &buffer, 1, [](uv_write_t* request, int outcome) {
    auto& self = impl::of(request->handle);
    delete static_cast<pending_write*>(request->data);
    if (!self.closed && outcome == 0)
      self.events.on_written();
    else if (!self.closed)
      self.events.on_end(socket_error(outcome));
  });
  if (code == 0)
    return {};
  delete pending;
  return socket_error(code);
}

std::size_t tcp_socket::queued() const {
  return uv_stream_get_write_queue_size(impl_->stream());
}

result<multiaddr> tcp_socket::remote_address() const {
  return impl_->address(uv_tcp_getpeername);
}

} // namespace weir::libp2p
