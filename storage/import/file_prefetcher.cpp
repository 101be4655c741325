#include "storage/import/file_prefetcher.hpp"

#include "storage/support/bulk_reader.hpp"

namespace weir {

namespace {

/// They wait for inodes only: the bytes of all files ahead are on their way at once.
constexpr unsigned prefetch_threads = 4;
/// Names behind the last miss. When all goes well there are no misses: then one shows that it is still needed.
constexpr std::uint64_t least_reach = 16, most_reach = 8 * file_prefetcher::most_names;
/// A miss so soon behind what was fetched is no stray one.
constexpr std::uint64_t close_behind = 8;

} // namespace

file_prefetcher::~file_prefetcher() {
  {
    std::lock_guard held{mutex_};
    stop_ = true;
  }
  changed_.notify_all();
  for (auto& t : threads_)
    t.join();
}

void file_prefetcher::missed(const folder_walker& here) {
  std::lock_guard held{mutex_};
  told_ = reached_ = here.position();
  reach_ = until_ > 0 && reached_ <= until_ + close_behind ? std::min(4 * reach_, most_reach) : least_reach;
  until_ = reached_ + reach_;
  if (!walk_ || walk_->position() < reached_)
    walk_ = here;
  while (threads_.size() < prefetch_threads)
    threads_.emplace_back([this] { work(); });
  if (has_work())
    changed_.notify_all();
}

/// The import does not wait here for who lists a folder: it says it again soon.
void file_prefetcher::reached(std::uint64_t position) {
  if (told_ >= until_) // which only this thread changes
    return;
  lock held{mutex_, std::try_to_lock};
  if (!held)
    return;
  told_ = reached_ = position;
  for (; !ahead_.empty() && ahead_.front().first <= position; ahead_.pop_front())
    ahead_bytes_ -= ahead_.front().second;
  // Not for each file: to wake them costs as much as a small one.
  if (has_work() && walk_->position() < reached_ + most_names / 2 && ahead_bytes_ < most_bytes / 2)
    changed_.notify_all();
}

bool file_prefetcher::has_work() const {
  return walk_->depth() > 0 && walk_->position() < std::min(until_, reached_ + most_names) && ahead_bytes_ < most_bytes;
}

/// One step of the walk; nothing if that is no file which the import still needs.
std::optional<file_prefetcher::found> file_prefetcher::next_file() {
  if (!walk_->next())
    return std::nullopt;
  if (struct stat info{}; walk_->type() == folder_walker::kind::folder && !walk_->why_unstored()
                          && ::lstat(walk_->path().c_str(), &info) == 0
                          && not_this_ != std::pair{info.st_dev, info.st_ino})
    (void)walk_->enter();
  if (walk_->type() != folder_walker::kind::file || walk_->position() <= reached_)
    return std::nullopt;
  return found{walk_->position(), walk_->path()};
}

void file_prefetcher::work() {
  lock held{mutex_};
  for (;;) {
    changed_.wait(held, [this] { return stop_ || has_work(); });
    if (stop_)
      return;
    auto file = next_file();
    if (!file)
      continue;
    held.unlock();
    const auto size = prefetch_file(file->path);
    held.lock();
    ahead_.emplace_back(file->position, size);
    ahead_bytes_ += size;
  }
}

} // namespace weir
