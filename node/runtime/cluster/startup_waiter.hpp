#pragma once
// Lets the main thread wait while the node starts. Signals are blocked until then and a join may take long, so a wait
// also ends when SIGTERM or SIGINT is pending. The signal stays pending.
#include <array>
#include <chrono>
#include <csignal>
#include <functional>

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace weir::cluster {

class startup_waiter {
public:
  startup_waiter() {
    sigset_t signals;
    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGTERM);
    ::sigaddset(&signals, SIGINT);
    signal_fd_ = ::signalfd(-1, &signals, SFD_CLOEXEC);
  }
  startup_waiter(const startup_waiter&) = delete;
  startup_waiter& operator=(const startup_waiter&) = delete;
  ~startup_waiter() {
    ::close(signal_fd_);
    ::close(event_fd_);
  }

  /// Makes `wait` test its condition again. Any thread may call it.
  void notify() const { (void)::eventfd_write(event_fd_, 1); }

  /// Waits until the condition holds or the time is over. Returns false if the node must stop instead.
  bool wait(std::chrono::milliseconds timeout, const std::function<bool()>& holds = {}) const {
    using std::chrono::steady_clock;
    for (const auto end = steady_clock::now() + timeout; !(holds && holds()) && steady_clock::now() < end;) {
      std::array<pollfd, 2> sources{{{signal_fd_, POLLIN, 0}, {event_fd_, POLLIN, 0}}};
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now()).count();
      if (::poll(sources.data(), sources.size(), std::max(static_cast<int>(left), 0)) > 0 && sources[0].revents != 0)
        return false;
      eventfd_t notifications = 0;
      (void)::eventfd_read(event_fd_, &notifications);
    }
    return true;
  }

private:
  // If one cannot be opened, `poll` ignores it and the timeout ends the wait.
  int signal_fd_ = -1;
  int event_fd_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
};

} // namespace weir::cluster
