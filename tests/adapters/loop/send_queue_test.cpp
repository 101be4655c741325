// An observed file is reported as sent to its end only when the peer has taken the bytes before the last one.
#include "adapters/loop/send_queue.hpp"

#include <array>

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

namespace weir::loop {
namespace {

/// A loopback connection whose send buffer can hold the whole file, and whose receive buffer cannot.
struct observed_file : testing::Test {
  static constexpr int size = 64 << 10;
  static constexpr int timeout_ms = 120'000;

  void SetUp() override {
    const owned_fd listener{::socket(AF_INET, SOCK_STREAM, 0)};
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* address = reinterpret_cast<sockaddr*>(&at);
    socklen_t length = sizeof at;
    ASSERT_EQ(::bind(listener.get(), address, length), 0);
    ASSERT_EQ(::listen(listener.get(), 1), 0);
    ASSERT_EQ(::getsockname(listener.get(), address, &length), 0);
    const int small = 8 << 10, large = 2 * size;
    ASSERT_EQ(::setsockopt(peer.get(), SOL_SOCKET, SO_RCVBUF, &small, sizeof small), 0);
    ASSERT_EQ(::connect(peer.get(), address, length), 0);
    ours = owned_fd{::accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK)};
    ASSERT_EQ(::setsockopt(ours.get(), SOL_SOCKET, SO_SNDBUF, &large, sizeof large), 0);

    owned_fd file{::memfd_create("piece", 0)};
    ASSERT_EQ(::ftruncate(file.get(), size), 0);
    queue.add_file(std::move(file), 0, size, [this](std::uint64_t offset, std::uint64_t count, bool) {
      end_offered |= offset + count == size;
      return true;
    });
    ASSERT_TRUE(queue.send_to(ours.get()));
  }

  static bool ready(const owned_fd& socket, short events, int timeout) {
    pollfd wanted{socket.get(), events, 0};
    return ::poll(&wanted, 1, timeout) == 1;
  }
  void receive(std::size_t count) const {
    std::array<char, 4096> buffer{};
    while (count > 0) {
      ASSERT_TRUE(ready(peer, POLLIN, timeout_ms));
      const auto got = ::read(peer.get(), buffer.data(), std::min(count, buffer.size()));
      ASSERT_GT(got, 0);
      count -= static_cast<std::size_t>(got);
    }
  }

  owned_fd peer{::socket(AF_INET, SOCK_STREAM, 0)};
  owned_fd ours;
  send_queue queue;
  bool end_offered = false;
};

TEST_F(observed_file, the_last_byte_waits_for_a_peer_that_does_not_read) {
  ASSERT_EQ(queue.left(), 1U);
  EXPECT_FALSE(end_offered);
  EXPECT_FALSE(ready(ours, POLLOUT, 0)) << "the event loop would spin";
  receive(size - 1);
  ASSERT_TRUE(ready(ours, POLLOUT, timeout_ms));
  ASSERT_TRUE(queue.send_to(ours.get()));
  EXPECT_TRUE(end_offered);
  receive(1);
}

TEST_F(observed_file, the_last_byte_is_never_offered_to_a_peer_that_left_early) {
  receive(1000);
  peer = owned_fd{};
  ASSERT_TRUE(ready(ours, POLLIN, timeout_ms));
  EXPECT_FALSE(queue.send_to(ours.get()));
  EXPECT_FALSE(end_offered);
}

} // namespace
} // namespace weir::loop
