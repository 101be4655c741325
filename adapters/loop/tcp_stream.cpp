#include "adapters/loop/tcp_stream.hpp"

#include "adapters/loop/send_queue.hpp"
#include "adapters/loop/uv_loop.hpp"

#include <cerrno>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

namespace weir::loop {

namespace {

constexpr std::size_t read_size = 64 * 1024;

/// One buffer a thread: data is handed on before the next read.
char* read_buffer() {
  static thread_local std::unique_ptr<char[]> buffer{new char[read_size]};
  return buffer.get();
}

error broken(const char* what, int code) {
  return fail(errc::unreachable, std::string{what} + ": " + uv_strerror(code) + ".");
}

} // namespace

owned_fd& owned_fd::operator=(owned_fd&& other) noexcept {
  if (this != &other) {
    if (fd_ >= 0)
      ::close(fd_);
    fd_ = other.release();
  }
  return *this;
}

owned_fd::~owned_fd() {
  if (fd_ >= 0)
    ::close(fd_);
}

struct tcp_stream::impl {
  explicit impl(uv_loop& owner) : home{owner} {}

  uv_loop& home;
  uv_tcp_t tcp;
  uv_connect_t connecting;
  stream_events* owner = nullptr; ///< null once closed
  int fd = -1;
  bool wants_read = false;
  bool ending = false; ///< shut down after the queue
  bool failed = false;
  send_queue queue;

  /// Waits for the socket to be writable, on a descriptor of its own: libuv
  /// does not let us watch its one.
  struct watcher {
    uv_poll_t poll;
    int fd;
  };
  watcher* writable = nullptr;
  bool watching = false;
  std::shared_ptr<char> alive = std::make_shared<char>();

  void opened() {
    uv_fileno(reinterpret_cast<uv_handle_t*>(&tcp), &fd);
    uv_tcp_nodelay(&tcp, 1);
    uv_tcp_keepalive(&tcp, 1, 60);
    if (wants_read)
      start_reading();
  }

  void start_reading() {
    uv_read_start(
        reinterpret_cast<uv_stream_t*>(&tcp),
        [](uv_handle_t*, std::size_t, uv_buf_t* buffer) { *buffer = uv_buf_init(read_buffer(), read_size); },
        [](uv_stream_t* stream, ssize_t count, const uv_buf_t* buffer) {
          static_cast<impl*>(stream->data)->was_read(count, buffer);
        });
  }

  void was_read(ssize_t count, const uv_buf_t* buffer) {
    if (owner == nullptr || count == 0)
      return;
    if (count == UV_EOF) {
      uv_read_stop(reinterpret_cast<uv_stream_t*>(&tcp));
      wants_read = false;
      owner->on_eof();
    } else if (count < 0) {
      fail_with(broken("The connection was lost", static_cast<int>(count)));
    } else {
      owner->on_data({reinterpret_cast<const std::uint8_t*>(buffer->base), static_cast<std::size_t>(count)});
    }
  }

  void fail_with(const error& why) {
    if (give_up())
      owner->on_broken(why);
  }

  /// Tells it in the next turn: the owner may be inside its own call of `write`.
  void fail_later(const error& why) {
    if (give_up())
      home.wake([this, here = std::weak_ptr{alive}, why] {
        if (!here.expired() && owner != nullptr)
          owner->on_broken(why);
      });
  }

  /// True: the owner does not know of it yet.
  bool give_up() {
    if (failed || owner == nullptr)
      return false;
    failed = true;
    queue.clear();
    watch(false);
    return true;
  }

  bool takes_more() const { return owner != nullptr && !failed; }

  /// Writes as much as the socket takes now, and the rest when it takes more.
  void flush() {
    if (fd < 0 || watching)
      return;
    if (auto sent = queue.send_to(fd); !sent)
      fail_later(sent.error());
    else if (!queue.empty())
      watch(true);
  }

  void watch(bool on) {
    if (on == watching)
      return;
    if (writable == nullptr) {
      int copy = ::fcntl(fd, F_DUPFD_CLOEXEC, 0);
      if (copy < 0)
        return fail_later(broken("The connection was dropped", uv_translate_sys_error(errno)));
      writable = new watcher{{}, copy};
      if (const int code = uv_poll_init(tcp.loop, &writable->poll, copy); code != 0) {
        delete std::exchange(writable, nullptr);
        ::close(copy);
        return fail_later(broken("The connection was dropped", code));
      }
      writable->poll.data = this;
    }
    watching = on;
    if (!on) {
      uv_poll_stop(&writable->poll);
      return;
    }
    uv_poll_start(&writable->poll, UV_WRITABLE,
                  [](uv_poll_t* poll, int, int) { static_cast<impl*>(poll->data)->became_writable(); });
  }

  void became_writable() {
    if (owner == nullptr)
      return;
    watch(false);
    flush();
    if (owner == nullptr || !queue.empty() || failed)
      return;
    if (ending)
      ::shutdown(fd, SHUT_WR);
    owner->on_drained();
  }

  void close(bool reset) {
    if (owner == nullptr)
      return;
    owner = nullptr;
    queue.clear();
    if (writable != nullptr) {
      writable->poll.data = writable;
      uv_close(reinterpret_cast<uv_handle_t*>(&writable->poll), [](uv_handle_t* handle) {
        auto* gone = static_cast<watcher*>(handle->data);
        ::close(gone->fd);
        delete gone;
      });
      writable = nullptr;
    }
    auto end = [](uv_handle_t* handle) { delete static_cast<impl*>(handle->data); };
    if (!reset || uv_tcp_close_reset(&tcp, end) != 0)
      uv_close(reinterpret_cast<uv_handle_t*>(&tcp), end);
  }
};

tcp_stream::tcp_stream(uv_loop& owner, stream_events& events) : impl_{new impl{owner}} {
  uv_tcp_init(owner.raw(), &impl_->tcp);
  impl_->tcp.data = impl_;
  impl_->owner = &events;
}

tcp_stream::~tcp_stream() {
  close();
}

status tcp_stream::accept(uv_stream_s* listener) {
  int code = uv_accept(listener, reinterpret_cast<uv_stream_t*>(&impl_->tcp));
  if (code != 0)
    return broken("A connection could not be accepted", code);
  impl_->opened();
  return {};
}

status tcp_stream::connect(const std::string& ip, std::uint16_t port) {
  sockaddr_storage address{};
  if (uv_ip4_addr(ip.c_str(), port, reinterpret_cast<sockaddr_in*>(&address)) != 0
      && uv_ip6_addr(ip.c_str(), port, reinterpret_cast<sockaddr_in6*>(&address)) != 0)
    return fail(errc::invalid_argument, "The IP address is invalid.", ip);
  impl_->connecting.data = impl_;
  int code = uv_tcp_connect(&impl_->connecting, &impl_->tcp, reinterpret_cast<const sockaddr*>(&address),
                            [](uv_connect_t* request, int result) {
                              auto* self = static_cast<impl*>(request->data);
                              if (self->owner == nullptr)
                                return;
                              if (result != 0)
                                return self->fail_with(broken("The connection could not be established", result));
                              self->opened();
                              self->owner->on_connected();
                            });
  return code == 0 ? status{} : status{broken("The connection could not be established", code)};
}

void tcp_stream::read_start() {
  if (impl_ == nullptr || impl_->wants_read)
    return;
  impl_->wants_read = true;
  if (impl_->fd >= 0)
    impl_->start_reading();
}

void tcp_stream::read_stop() {
  if (impl_ == nullptr || !impl_->wants_read)
    return;
  impl_->wants_read = false;
  uv_read_stop(reinterpret_cast<uv_stream_t*>(&impl_->tcp));
}

bool tcp_stream::reading() const {
  return impl_ != nullptr && impl_->wants_read;
}

void tcp_stream::write(part first, part second, part third) {
  if (impl_ == nullptr)
    return;
  if (impl_->takes_more())
    for (auto* what : {&first, &second, &third})
      impl_->queue.add(std::move(*what));
  impl_->flush();
}

void tcp_stream::write_copy(std::string text) {
  auto kept = std::make_shared<const std::string>(std::move(text));
  auto view = as_bytes(*kept);
  write({std::move(kept), view});
}

void tcp_stream::send_file(owned_fd file, std::uint64_t offset, std::uint64_t length, file_observer observer) {
  if (impl_ == nullptr)
    return;
  if (impl_->takes_more())
    impl_->queue.add_file(std::move(file), offset, length, std::move(observer));
  impl_->flush();
}

std::uint64_t tcp_stream::queued() const {
  return impl_ == nullptr ? 0 : impl_->queue.left();
}

std::uint64_t tcp_stream::written() const {
  return impl_ == nullptr ? 0 : impl_->queue.sent();
}

void tcp_stream::shutdown_write() {
  if (impl_ == nullptr)
    return;
  impl_->ending = true;
  if (impl_->queue.empty() && impl_->fd >= 0)
    ::shutdown(impl_->fd, SHUT_WR);
}

void tcp_stream::close(bool reset) {
  if (impl_ == nullptr)
    return;
  std::exchange(impl_, nullptr)->close(reset);
}

bool tcp_stream::closed() const {
  return impl_ == nullptr;
}

std::string tcp_stream::peer() const {
  sockaddr_storage address{};
  int length = sizeof address;
  if (impl_ == nullptr || uv_tcp_getpeername(&impl_->tcp, reinterpret_cast<sockaddr*>(&address), &length) != 0)
    return {};
  char text[64] = {};
  if (address.ss_family == AF_INET6) {
    const auto& six = reinterpret_cast<const sockaddr_in6&>(address);
    uv_ip6_name(&six, text, sizeof text);
    return "[" + std::string{text} + "]:" + std::to_string(ntohs(six.sin6_port));
  }
  const auto& four = reinterpret_cast<const sockaddr_in&>(address);
  uv_ip4_name(&four, text, sizeof text);
  return std::string{text} + ":" + std::to_string(ntohs(four.sin_port));
}

} // namespace weir::loop
