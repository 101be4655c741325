#include "adapters/ipfs/watched_denylist.hpp"

#include "adapters/loop/tcp_stream.hpp"
#include "messages/support/log.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <cstring>

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::ipfs {

namespace {

result<denylist> load_and_report(const std::string& file, const std::stop_token& stop = {}) {
  WEIR_TRY(auto rules, denylist::load(file, stop));
  for (const auto& problem : rules.problems())
    spdlog::error("skipping one of {} bad lines in {}: {}", rules.bad_lines(), file, to_string(problem));
  return rules;
}

bool is_denylist_name(std::string_view name) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return !name.empty() && name.size() <= 100 && std::ranges::all_of(name, is_plain);
}

/// Changes when the file is written or replaced. A pipe can be read only once, so it never changes.
std::string denylist_version(const std::string& file) {
  struct stat info {};
  if (::stat(file.c_str(), &info) != 0)
    return "missing";
  if (!S_ISREG(info.st_mode))
    return "pipe";
  return fmt::format("{} {} {} {}", info.st_ino, info.st_size, info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
}

/// Waits for the changes of one file with inotify. The file may be a symbolic link.
class file_changes {
public:
  explicit file_changes(const std::string& file) {
    std::error_code ignored;
    file_ = std::filesystem::absolute(file, ignored);
  }

  /// Watches what the path leads to now. Sets errno if it fails.
  bool subscribe() {
    constexpr std::uint32_t of_folder = IN_CLOSE_WRITE | IN_MOVED_TO | IN_CREATE;
    std::error_code missing;
    if (auto target = std::filesystem::canonical(file_, missing); !missing)
      target_ = std::move(target);
    return events_.get() >= 0 && stop_.get() >= 0 && add(file_.parent_path(), of_folder)
           && add(target_.parent_path(), of_folder)
           && add(file_, IN_CLOSE_WRITE | IN_ATTRIB | IN_DELETE_SELF | IN_MOVE_SELF);
  }

  /// Returns false after `stop`.
  bool wait() const {
    for (;;) {
      std::array<pollfd, 2> ready{{{events_.get(), POLLIN, 0}, {stop_.get(), POLLIN, 0}}};
      if ((::poll(ready.data(), ready.size(), -1) < 0 && errno != EINTR) || ready[1].revents != 0)
        return false;
      if (read_events())
        return true;
    }
  }

  void stop() const { ::eventfd_write(stop_.get(), 1); }

private:
  bool add(const std::filesystem::path& path, std::uint32_t mask) const {
    return ::inotify_add_watch(events_.get(), path.c_str(), mask) >= 0;
  }

  /// Returns whether one of them concerns the file.
  bool read_events() const {
    std::array<char, 4096> buffer{};
    const auto size = std::max<ssize_t>(::read(events_.get(), buffer.data(), buffer.size()), 0);
    inotify_event event{};
    for (std::size_t at = 0; at < static_cast<std::size_t>(size); at += sizeof event + event.len) {
      std::memcpy(&event, &buffer.at(at), sizeof event);
      if (event.len == 0 || concerns_file(&buffer.at(at + sizeof event), event.mask))
        return true;
    }
    return false;
  }

  /// A new link is complete at once, and a new file when it is closed.
  bool concerns_file(const char* name, std::uint32_t mask) const {
    struct stat info {};
    if ((mask & IN_CREATE) == 0)
      return name == file_.filename() || name == target_.filename();
    return name == file_.filename() && ::lstat(file_.c_str(), &info) == 0
           && (S_ISLNK(info.st_mode) || info.st_nlink > 1);
  }

  std::filesystem::path file_, target_;
  loop::owned_fd events_{::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)}, stop_{::eventfd(0, EFD_CLOEXEC)};
};

} // namespace

status watched_denylist::open(const std::string& file) {
  file_ = file;
  read_version_ = denylist_version(file);
  WEIR_TRY(auto rules, load_and_report(file));
  if (std::error_code ignored; std::filesystem::file_size(file, ignored) == 0) // as a failed download leaves it
    spdlog::warn("the denylist {} is empty, so nothing is denied", file);
  rules_ = std::make_shared<const denylist>(std::move(rules));
  return {};
}

status watched_denylist::watch() {
  if (read_version_ == "pipe")
    return {};
  const auto changes = std::make_shared<file_changes>(file_);
  if (!changes->subscribe())
    return fail(errc::io,
                "The denylist cannot be watched for changes: " + std::generic_category().message(errno)
                    + ". Its folder must be readable, and the limits in fs.inotify must not be used up.",
                file_);
  watcher_ = std::jthread{[this, changes](const std::stop_token& stop) {
    const std::stop_callback wake{stop, [&changes] { changes->stop(); }};
    do {
      changes->subscribe(); // It fails while the file is missing, and the folder then reports the new one.
      if (const auto loaded = reload(stop); !loaded && !stop.stop_requested())
        spdlog::error("cannot read the changed denylist, so its earlier rules stay: {}", to_string(loaded.error()));
    } while (changes->wait());
  }};
  return {};
}

status watched_denylist::reload(const std::stop_token& stop) {
  const auto version = denylist_version(file_);
  if (std::exchange(read_version_, version) == version)
    return {};
  if (std::error_code ignored; std::filesystem::file_size(file_, ignored) == 0) // as a failed download leaves it
    return fail(errc::malformed, "The file is empty. To remove all rules, leave a line that begins with #.", file_);
  WEIR_TRY(auto rules, load_and_report(file_, stop));
  if (denylist_version(file_) != version) // It was changed meanwhile, and the event of that reads it again.
    return {};
  spdlog::info("the denylist has changed, and has {} rules", rules.size());
  rules_ = std::make_shared<const denylist>(std::move(rules));
  return {};
}

status watched_denylist::open_imported(const std::filesystem::path& folder) {
  folder_ = folder;
  named_lists lists;
  std::error_code failure;
  for (std::filesystem::directory_iterator at{folder, failure}, end; at != end; at.increment(failure)) {
    if (at->path().extension() != ".deny")
      continue;
    auto rules = load_and_report(at->path());
    if (!rules)
      return fail(rules.error().code, rules.error().message, at->path().string());
    lists.emplace(at->path().stem(), std::make_shared<const denylist>(*std::move(rules)));
  }
  if (failure && failure != std::errc::no_such_file_or_directory)
    return fail(errc::io, "The imported denylists cannot be listed: " + failure.message() + ".", folder.string());
  imported_ = std::make_shared<const named_lists>(std::move(lists));
  return {};
}

result<std::shared_ptr<const denylist>> watched_denylist::import_part(const std::string& name, std::uint64_t offset,
                                                                      bytes_view data, bool is_last) {
  if (!is_denylist_name(name))
    return fail(errc::invalid_argument, "The name of a denylist must have 1 to 100 letters, digits, - or _.", name);
  const std::scoped_lock lock{importing_};
  auto lists = *imported_.load();
  if (offset > max_imported_bytes || (lists.size() >= max_imported_lists && !lists.contains(name)))
    return fail(errc::too_large, "The node takes up to 64 denylists of 512 MiB each.", name);
  const auto partial = folder_ / (name + ".part");
  if (std::error_code missing; offset != 0 && std::filesystem::file_size(partial, missing) != offset)
    return fail(errc::precondition, "`offset` must be 0, or the size of the parts before this one.", name);
  WEIR_CHECK(make_folder(folder_));
  WEIR_TRY(const auto file, open_descriptor(partial, O_WRONLY | O_CREAT | (offset == 0 ? O_TRUNC : 0)));
  WEIR_CHECK(write_all_at(file.get(), data, offset, partial));
  if (!is_last)
    return std::shared_ptr<const denylist>{};
  auto rules = denylist::load(partial);
  if (!rules) {
    WEIR_CHECK(remove_file(partial));
    return rules.error();
  }
  WEIR_CHECK(sync_file(file.get(), partial));
  WEIR_CHECK(rename_file(partial, folder_ / (name + ".deny")));
  WEIR_CHECK(sync_folder(folder_));
  auto list = lists[name] = std::make_shared<const denylist>(*std::move(rules));
  imported_ = std::make_shared<const named_lists>(std::move(lists));
  return list;
}

template <class Match>
bool watched_denylist::is_denied(Match match) const {
  const auto own = rules_.load();
  const auto imported = imported_.load();
  auto found = own ? match(*own) : std::nullopt;
  for (auto next = imported->begin(); !found && next != imported->end(); ++next)
    found = match(*next->second);
  return found.value_or(false);
}

bool watched_denylist::contains(const cid& block, std::string_view path) const {
  return is_denied([&](const denylist& list) { return list.denies(block, path); });
}

bool watched_denylist::contains_name(std::string_view name, std::string_view path) const {
  return is_denied([&](const denylist& list) { return list.denies_name(name, path); });
}

} // namespace weir::ipfs
