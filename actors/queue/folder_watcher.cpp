#include "actors/queue/folder_watcher.hpp"

#include "messages/support/log.hpp"

#include <array>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

namespace weir::queue {

folder_watcher::folder_watcher(std::filesystem::path root, std::function<void()> changed)
    : root_{std::move(root)}, changed_{std::move(changed)},
      notifications_{::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)}, stop_{::eventfd(0, EFD_CLOEXEC)} {
  if (notifications_ && stop_)
    thread_ = std::thread{[this] { run(); }};
  else
    spdlog::error("Cannot watch {}: too many open files or inotify instances.", root_.string());
}

folder_watcher::~folder_watcher() {
  if (thread_.joinable()) {
    ::eventfd_write(stop_.get(), 1);
    thread_.join();
  }
}

void folder_watcher::watch_tree() const {
  auto watch = [this](const std::filesystem::path& folder) {
    return ::inotify_add_watch(notifications_.get(), folder.c_str(), IN_CLOSE_WRITE | IN_MOVED_TO | IN_CREATE) >= 0
           || errno != ENOSPC;
  };
  bool complete = watch(root_);
  std::error_code failure;
  std::filesystem::recursive_directory_iterator at{root_, std::filesystem::directory_options::skip_permission_denied,
                                                   failure};
  for (std::error_code ignored; complete && !failure && at != end(at); at.increment(failure))
    if (!at->is_symlink(ignored) && at->is_directory(ignored))
      complete = watch(at->path());
  if (!complete)
    spdlog::warn("Cannot watch all of {}. Raise fs.inotify.max_user_watches, or give the job a schedule.",
                 root_.string());
}

void folder_watcher::run() const {
  constexpr int quiet_ms = 500;
  constexpr std::chrono::minutes max_delay{1};
  std::array<pollfd, 2> waited{{{notifications_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
  std::array<char, 16 << 10> discarded{};
  while (waited[1].revents == 0) {
    watch_tree(); // before the report, so that the scan sees whatever was written without a watch
    changed_();
    ::poll(waited.data(), waited.size(), -1);
    const auto deadline = std::chrono::steady_clock::now() + max_delay;
    while (waited[1].revents == 0 && ::read(notifications_.get(), discarded.data(), discarded.size()) > 0
           && std::chrono::steady_clock::now() < deadline)
      ::poll(waited.data(), waited.size(), quiet_ms);
  }
}

} // namespace weir::queue
