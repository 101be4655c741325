#include "adapters/loop/send_queue.hpp"

#include <array>
#include <cerrno>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <uv.h>

namespace weir::loop {

namespace {

constexpr std::uint64_t one_turn = 1 << 20;
constexpr std::size_t gather = 16; ///< parts that leave with one call

/// Returns 0 if the socket has transmitted all that it was given, and ECONNRESET if it never will. Otherwise returns
/// EAGAIN and leaves the socket unwritable until it has.
int check_transmitted(int socket) {
  auto limit_unsent = [socket](int bytes) {
    ::setsockopt(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &bytes, sizeof bytes);
  };
  limit_unsent(1);
  pollfd state{socket, POLLOUT, 0};
  if (::poll(&state, 1, 0) <= 0)
    return EAGAIN;
  limit_unsent(0); // the system's default
  return (state.revents & (POLLERR | POLLHUP)) != 0 ? ECONNRESET : 0;
}

} // namespace

void send_queue::add(tcp_stream::part bytes) {
  if (bytes.view.empty())
    return;
  left_ += bytes.view.size();
  items_.push_back({std::move(bytes.keep), bytes.view, owned_fd{}, 0, 0});
}

void send_queue::add_file(owned_fd file, std::uint64_t offset, std::uint64_t length, file_observer observer) {
  if (length == 0)
    return;
  left_ += length;
  const bool holds_last_byte = observer && length > 1;
  items_.push_back({nullptr, {}, std::move(file), offset, length, std::move(observer), holds_last_byte});
}

void send_queue::clear() {
  items_.clear();
  left_ = 0;
}

status send_queue::send_to(int socket) {
  for (std::uint64_t turn = 0; !items_.empty() && turn < one_turn;) {
    auto taken = items_.front().is_file() ? send_file_part(socket) : send_bytes(socket);
    if (taken < 0 && (errno == EAGAIN || errno == EWOULDBLOCK))
      return {};
    if (taken < 0)
      return fail(errc::unreachable,
                  std::string{"The connection was lost: "} + uv_strerror(uv_translate_sys_error(errno)) + ".");
    if (taken == 0)
      return fail(errc::changed, "A file was truncated while it was being sent.");
    advance(static_cast<std::uint64_t>(taken));
    turn += static_cast<std::uint64_t>(taken);
  }
  return {};
}

ssize_t send_queue::send_bytes(int socket) {
  std::array<iovec, gather> parts;
  std::size_t count = 0;
  bool more = false;
  for (const auto& next : items_) {
    if (next.is_file() || count == gather) {
      more = true;
      break;
    }
    parts[count++] = {const_cast<std::uint8_t*>(next.view.data()), next.view.size()};
  }
  msghdr message{};
  message.msg_iov = parts.data();
  message.msg_iovlen = count;
  return ::sendmsg(socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT | (more ? MSG_MORE : 0));
}

ssize_t send_queue::send_file_part(int socket) {
  auto& front = items_.front();
  auto offset = static_cast<off_t>(front.offset);
  const std::uint64_t held = front.holds_last_byte && front.length > 1 ? 1 : 0;
  const auto length = std::min(front.length - held, one_turn);
  if (const int code = front.holds_last_byte && held == 0 ? check_transmitted(socket) : 0; code != 0) {
    errno = code;
    return -1;
  }
  if (front.observer && !front.observer(front.offset, length, false)) {
    errno = ECANCELED;
    return -1;
  }
  const auto taken = ::sendfile(socket, front.file.get(), &offset, length);
  if (const int code = errno; front.observer && (taken >= 0 || code == EIO)) {
    front.observer(front.offset, taken > 0 ? static_cast<std::uint64_t>(taken) : 0, true);
    errno = code;
  }
  return taken;
}

void send_queue::advance(std::uint64_t taken) {
  sent_ += taken;
  left_ -= taken;
  while (taken > 0) {
    auto& front = items_.front();
    if (front.is_file()) {
      front.offset += taken;
      front.length -= taken;
      if (front.length == 0)
        items_.pop_front();
      return;
    }
    auto step = std::min<std::uint64_t>(taken, front.view.size());
    front.view = front.view.subspan(step);
    taken -= step;
    if (front.view.empty())
      items_.pop_front();
  }
}

} // namespace weir::loop
