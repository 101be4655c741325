#include "storage/support/bulk_reader.hpp"

#include "storage/support/page_buffer.hpp"

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <cstring>
#include <mutex>
#include <thread>

#include <fcntl.h>
#include <sys/stat.h>

namespace weir {

/// Byte N of the file lies at N modulo its size. Its thread fills it; the caller takes what is there.
class bulk_reader::ring {
public:
  ~ring() { stop(); }

  /// With a descriptor of its own: the caller may close his before the end.
  void start(file_descriptor fd, std::uint64_t at, std::uint64_t end, std::filesystem::path path) {
    taken_ = filled_ = at / page * page;
    stop_ = ended_ = false;
    failed_ = {};
    thread_ = std::thread{[this, fd = std::move(fd), end, path = std::move(path)] { fill(fd.get(), end, path); }};
  }

  void stop() {
    if (!thread_.joinable())
      return;
    {
      std::lock_guard held{mutex_};
      stop_ = true;
    }
    changed_.notify_all();
    thread_.join();
  }

  result<std::size_t> take(std::span<std::uint8_t> into, std::uint64_t at) {
    std::size_t done = 0;
    std::unique_lock held{mutex_};
    while (done < into.size()) {
      changed_.wait(held, [&] { return filled_ > at || ended_; });
      if (filled_ <= at)
        return failed_ ? result<std::size_t>{done} : failed_.error();
      const auto count = std::min({into.size() - done, filled_ - at, size - at % size});
      held.unlock();
      std::memcpy(into.data() + done, memory_.data() + at % size, count);
      held.lock();
      done += count;
      taken_ = at += count;
      if (has_room())
        changed_.notify_all();
    }
    return done;
  }

private:
  /// A step is several requests to the disk at once. The ring has room for sixteen leaves, which are taken in one go.
  static constexpr std::uint64_t page = 4096, step = 4 << 20, size = 6 * step;

  bool has_room() const { return filled_ + step <= taken_ + size; }

  void fill(int fd, std::uint64_t end, const std::filesystem::path& path) {
    direct_ = set_direct(fd, true);
    std::unique_lock held{mutex_};
    while (!ended_) {
      changed_.wait(held, [this] { return stop_ || has_room(); });
      if (stop_)
        return;
      const auto at = filled_, count = std::min(step - at % step, end - at);
      held.unlock();
      auto got = read_step(fd, {memory_.data() + at % size, count}, at, path);
      held.lock();
      got ? void(filled_ += *got) : void(failed_ = got.error());
      ended_ = filled_ < at + count || filled_ == end;
      changed_.notify_all();
    }
  }

  /// Direct I/O takes whole pages only, and some file systems refuse it no sooner than here.
  result<std::size_t> read_step(int fd, std::span<std::uint8_t> into, std::uint64_t at,
                                const std::filesystem::path& path) {
    std::size_t done = 0;
    if (direct_) {
      done = read_at(fd, into.first(into.size() / page * page), at, path).value_or(0);
      if (done == into.size())
        return done;
      direct_ = set_direct(fd, false);
    }
    WEIR_TRY(auto rest, read_at(fd, into.subspan(done), at + done, path));
    return done + rest;
  }

  page_buffer memory_{size};
  bool direct_ = false; ///< of the thread
  std::mutex mutex_;    ///< of what follows
  std::condition_variable changed_;
  std::uint64_t taken_ = 0, filled_ = 0; ///< bytes of the file
  bool stop_ = false, ended_ = false;
  status failed_;
  std::thread thread_;
};

bulk_reader::bulk_reader() = default;
bulk_reader::bulk_reader(bulk_reader&&) noexcept = default;
bulk_reader& bulk_reader::operator=(bulk_reader&&) noexcept = default;
bulk_reader::~bulk_reader() = default;

void bulk_reader::begin(int fd, std::uint64_t at, std::uint64_t end, std::string path) {
  if (ring_)
    ring_->stop();
  fd_ = fd;
  at_ = at;
  end_ = end;
  path_ = std::move(path);
  way_ = way::cached;
  missed_ = false;
}

status bulk_reader::on_miss() {
  missed_ = true;
  if (left() < least_direct) {
    way_ = way::buffered;
    fetch(fd_, at_, left());
    return {};
  }
  // Only a gap: the kernel takes single pages away.
  if (std::uint8_t later; read_cached(fd_, {&later, 1}, at_ + least_direct / 2) == 1)
    return {};
  file_descriptor own{::fcntl(fd_, F_DUPFD_CLOEXEC, 0)};
  if (!own)
    return os_error(errno, "The file could not be read", path_);
  if (!ring_)
    ring_ = std::make_unique<ring>();
  ring_->start(std::move(own), at_, end_, path_);
  way_ = way::direct;
  return {};
}

result<std::size_t> bulk_reader::read(std::span<std::uint8_t> into) {
  into = into.first(std::min<std::uint64_t>(into.size(), left()));
  const auto cached = way_ == way::cached ? read_cached(fd_, into, at_) : 0;
  at_ += cached;
  if (cached == into.size())
    return cached;
  if (way_ == way::cached)
    WEIR_CHECK(on_miss());
  into = into.subspan(cached);
  WEIR_TRY(auto rest, way_ == way::direct ? ring_->take(into, at_) : read_at(fd_, into, at_, path_));
  at_ += rest;
  return cached + rest;
}

std::uint64_t prefetch_file(const std::string& path) {
  auto fd = open_descriptor(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  struct stat info;
  if (!fd || ::fstat(fd->get(), &info) < 0 || !S_ISREG(info.st_mode))
    return 0;
  const auto size = static_cast<std::uint64_t>(info.st_size);
  if (size >= bulk_reader::least_direct)
    return 0;
  fetch(fd->get(), 0, size);
  return size;
}

} // namespace weir
