#include "adapters/loop/send_queue.hpp"

#include <array>
#include <cerrno>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <uv.h>

namespace weir::loop {

namespace {

constexpr std::uint64_t one_turn = 1 << 20;
constexpr std::size_t gather = 16; ///< parts that leave with one call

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
  items_.push_back({nullptr, {}, std::move(file), offset, length, std::move(observer)});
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
                  std::string{"The connection broke: "} + uv_strerror(uv_translate_sys_error(errno)));
    if (taken == 0)
      return fail(errc::changed, "A file became shorter while it was sent.");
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
  const auto length = std::min(front.length, one_turn);
  if (front.observer && !front.observer(front.offset, length, false)) {
    errno = ECANCELED;
    return -1;
  }
  const auto taken = ::sendfile(socket, front.file.get(), &offset, length);
  if (front.observer && taken > 0)
    front.observer(front.offset, static_cast<std::uint64_t>(taken), true);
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
