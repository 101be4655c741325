#include "actors/backup/folder_watcher.hpp"

#include "messages/support/log.hpp"
#include "storage/import/folder_walker.hpp"
#include "storage/support/data_folder_guard.hpp"
#include "storage/vault/vault_store.hpp"

#include <array>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::queue {

namespace {

constexpr std::uint32_t appeared_events = IN_MOVED_TO | IN_CREATE;

/// Linux grants a read lease only on a file that no process has open for writing. The lease ends with the descriptor.
/// A writer that arrives meanwhile causes a signal, so SIGURG, which is ignored, replaces SIGIO, which is fatal.
bool is_closed_by_writers(const std::filesystem::path& file) {
  const auto opened = open_descriptor(file, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  return opened && ::fcntl(opened->get(), F_SETSIG, SIGURG) == 0 && ::fcntl(opened->get(), F_SETLEASE, F_RDLCK) == 0;
}

} // namespace

std::chrono::milliseconds time_to_settle(const std::filesystem::path& file) {
  using namespace std::chrono;
  struct stat facts {};
  if (::lstat(file.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode))
    return {};
  const auto now = duration_cast<milliseconds>(system_clock::now().time_since_epoch());
  // A time far in the future was set by a program, or by another machine's clock, and says nothing about writes.
  const auto second = duration_cast<seconds>(now);
  if (seconds{facts.st_mtim.tv_sec} < second - settle_time || seconds{facts.st_mtim.tv_sec} > second + settle_time)
    return {};
  const auto modified = seconds{facts.st_mtim.tv_sec} + ceil<milliseconds>(nanoseconds{facts.st_mtim.tv_nsec});
  const auto left = modified + settle_time - now;
  return left.count() <= 0 || is_closed_by_writers(file) ? milliseconds{} : left;
}

folder_watcher::folder_watcher(std::filesystem::path root, std::function<void()> changed, bool reports_deletions,
                               folder_sync::folder_limits limits)
    : root_{std::move(root)}, changed_{std::move(changed)}, limits_{limits},
      change_events_{appeared_events | IN_CLOSE_WRITE | (reports_deletions ? IN_DELETE | IN_MOVED_FROM : 0U)},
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

/// From the top down, so that a folder that appears meanwhile is either watched or reported by its parent.
void folder_watcher::watch_ancestors(const std::filesystem::path& path) {
  std::filesystem::path parent;
  for (const auto& name : path) {
    if (!parent.empty() && !name.empty())
      if (const int watch = ::inotify_add_watch(notifications_.get(), parent.c_str(), appeared_events | IN_MASK_ADD);
          watch >= 0)
        ancestors_[watch].insert(name.string());
    parent /= name;
  }
}

std::optional<folder_watcher::clock::time_point> folder_watcher::watch_tree() {
  auto before = std::exchange(folders_, {});
  for (const auto& [watch, names] : std::exchange(ancestors_, {}))
    before.insert(watch);
  std::error_code failure, ignored;
  watch_ancestors(root_);
  watch_ancestors(std::filesystem::weakly_canonical(root_, ignored));

  bool complete = true;
  auto watch_folder = [this, &complete](const std::filesystem::path& folder) {
    const int watch = ::inotify_add_watch(notifications_.get(), folder.c_str(), change_events_ | IN_MODIFY);
    if (watch >= 0)
      folders_.insert(watch);
    else if (errno == ENOSPC)
      complete = false;
  };
  std::optional<clock::time_point> settled;
  std::filesystem::recursive_directory_iterator at;
  if (check_outside_data_folders(root_)) { // else the record of each refused run would start the next one
    watch_folder(root_);
    at = {root_, std::filesystem::directory_options::skip_permission_denied, failure};
  }
  const folder_sync::mount_table mounts{root_.string(), limits_};
  const auto top_size = (root_ / "").native().size();
  for (; !failure && at != end(at); at.increment(failure)) {
    const bool is_skipped_mount = mounts.left_out(at->path().native().substr(top_size) + "/").has_value();
    if (!is_skipped_mount && (at->is_symlink(ignored) || !at->is_directory(ignored))) {
      if (const auto left = time_to_settle(at->path()); left.count() > 0)
        settled = std::min(settled.value_or(clock::time_point::max()), clock::now() + left);
    } else if (is_skipped_mount || why_unstored(at->path().string(), AT_FDCWD)
               || vaults::is_vault_folder(at->path().string())
               || (limits_.exclude_caches && folder_sync::is_cache_folder(at->path().string()))) {
      at.disable_recursion_pending();
    } else {
      watch_folder(at->path());
    }
  }
  if (!complete)
    spdlog::warn("Cannot watch all of {}. Raise fs.inotify.max_user_watches, or give the job a schedule.",
                 root_.string());
  for (const int watch : before) // folders that were moved away
    if (!failure && !folders_.contains(watch) && !ancestors_.contains(watch))
      ::inotify_rm_watch(notifications_.get(), watch);
    else if (failure && !ancestors_.contains(watch)) // the walk may not have reached it
      folders_.insert(watch);
  return settled;
}

folder_watcher::activity folder_watcher::read_events() const {
  std::array<char, 16 << 10> buffer{};
  const auto size = std::max<ssize_t>(::read(notifications_.get(), buffer.data(), buffer.size()), 0);
  activity seen;
  inotify_event event{};
  for (const char* at = buffer.data(); at < buffer.data() + size; at += sizeof event + event.len) {
    std::memcpy(&event, at, sizeof event);
    const auto above = ancestors_.find(event.wd);
    const bool leads_to_root = above != ancestors_.end() && event.len > 0 && above->second.contains(at + sizeof event);
    const bool is_relevant = leads_to_root || folders_.contains(event.wd);
    seen.written |= is_relevant && (event.mask & IN_MODIFY) != 0;
    seen.changed |= (is_relevant && (event.mask & change_events_) != 0) || (event.mask & IN_Q_OVERFLOW) != 0;
  }
  return seen;
}

/// Writes do not postpone a report, so a busy log does not delay the other files.
bool folder_watcher::wait_for_change(std::optional<clock::time_point> settled) const {
  constexpr std::chrono::milliseconds quiet{500};
  constexpr std::chrono::minutes max_delay{1};
  constexpr auto never = clock::time_point::max();
  std::array<pollfd, 2> waited{{{notifications_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
  auto quiet_at = never, latest = settled ? *settled + quiet : never;
  for (auto now = clock::now(); now < std::min(quiet_at, latest); now = clock::now()) {
    const auto due = std::min(quiet_at, latest);
    const auto timeout = due == never ? -1 : std::chrono::ceil<std::chrono::milliseconds>(due - now).count();
    ::poll(waited.data(), waited.size(), static_cast<int>(timeout));
    if (waited[1].revents != 0)
      return false;
    const auto seen = read_events();
    if (seen.changed) {
      quiet_at = clock::now() + quiet;
      latest = std::min(latest, clock::now() + max_delay);
    }
    if (seen.written)
      latest = std::min(latest, clock::now() + settle_time + quiet);
  }
  return true;
}

void folder_watcher::run() {
  for (bool running = true; running;) {
    const auto settled = watch_tree(); // before the report, so that the scan sees whatever was written without a watch
    changed_();
    running = wait_for_change(settled);
  }
}

} // namespace weir::queue
