#include "tests/adapters/http/raw_client.hpp"

namespace weir::test {

raw_client::raw_client(std::uint16_t port, int receive_buffer) : fd_{::socket(AF_INET, SOCK_STREAM, 0)} {
  if (receive_buffer > 0)
    ::setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof receive_buffer);
  timeval patience{20, 0}; // a test that would hang fails instead
  ::setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  ::setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  EXPECT_EQ(::connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
}

bool raw_client::send(std::string_view data) {
  while (!data.empty()) {
    auto sent = TEMP_FAILURE_RETRY(::send(fd_, data.data(), data.size(), MSG_NOSIGNAL));
    if (sent <= 0)
      return false;
    data.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

std::string raw_client::receive(std::size_t size) {
  std::string out(size, '\0');
  // With a timeout, `recv` is not restarted when the kernel interrupts it to close an io_uring of libuv 1.45 or later.
  auto got = TEMP_FAILURE_RETRY(::recv(fd_, out.data(), out.size(), 0));
  out.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  return out;
}

std::string raw_client::receive_all() {
  std::string out;
  for (auto part = receive(); !part.empty(); part = receive())
    out += part;
  return out;
}

std::string raw_client::receive_until(std::string_view mark) {
  while (held_.find(mark) == std::string::npos) {
    auto part = receive();
    if (part.empty())
      return std::exchange(held_, {});
    held_ += part;
  }
  auto end = held_.find(mark) + mark.size();
  auto out = held_.substr(0, end);
  held_.erase(0, end);
  return out;
}

void raw_client::reset() {
  linger hard{1, 0};
  ::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &hard, sizeof hard);
  close();
}

void raw_client::close() {
  if (fd_ >= 0)
    ::close(fd_);
  fd_ = -1;
}

} // namespace weir::test
