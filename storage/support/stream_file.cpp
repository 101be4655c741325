#include "storage/support/stream_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <fcntl.h>

namespace weir {

namespace {

constexpr std::size_t page = 4096;
constexpr unsigned most_workers = 16;
/// Behind the last buffer: a leaf of a megabyte that begins in it is read in
/// one part, and only what is beyond its end goes to the first one.
constexpr std::size_t overhang = (1 << 20) + page;
constexpr std::uint64_t least_to_sync = 12 << 20; ///< bytes, before the end

} // namespace

result<std::unique_ptr<stream_file>> stream_file::create(const std::filesystem::path& path, on_buffer each,
                                                         unsigned workers, std::size_t together) {
  WEIR_TRY(auto fd, open_descriptor(path, O_RDWR | O_CREAT | O_TRUNC));
  return std::unique_ptr<stream_file>{
      new stream_file{path, std::move(fd), std::move(each), std::clamp(workers, 1U, most_workers), together}};
}

stream_file::stream_file(std::filesystem::path path, file_descriptor fd, on_buffer each, unsigned workers,
                         std::size_t together)
    : path_{std::move(path)}, fd_{std::move(fd)}, each_{std::move(each)}, in_turn_{1 + 2 * std::size_t{workers}} {
  set_direct(fd_.get(), true);
  const auto count = in_turn_ + together / buffer_size;
  memory_.resize(count * buffer_size + overhang);
  all_.resize(count);
  for (std::size_t i = 0; i < count; ++i)
    all_[i].data = memory_.data() + i * buffer_size;
  filling_ = all_.data();
  threads_.emplace_back([this] { write_all_buffers(); });
  for (unsigned i = 1; i < workers; ++i)
    threads_.emplace_back([this] { help(); });
}

stream_file::~stream_file() {
  {
    std::lock_guard held{mutex_};
    stop_ = true;
    to_write_.clear();
    to_compute_.clear();
  }
  changed_.notify_all();
  for (auto& t : threads_)
    t.join();
}

/// With the lock held.
void stream_file::leave(buffer* b) {
  --b->users;
  changed_.notify_all();
}

void stream_file::write(const buffer& b, bool go_on) {
  auto at = written_;
  written_ += b.size;
  if (!go_on)
    return;
  if (b.size % page != 0) // the end of the file
    set_direct(fd_.get(), false);
  auto done = write_all_at(fd_.get(), {b.data, b.size}, at, path_);
  std::lock_guard held{mutex_};
  if (!done)
    failed_ = done;
}

void stream_file::write_all_buffers() {
  lock held{mutex_};
  for (;;) {
    changed_.wait(held, [&] { return stop_ || !to_write_.empty(); });
    if (to_write_.empty())
      return;
    auto* b = to_write_.front();
    to_write_.pop_front();
    const bool go_on = failed_.ok();
    held.unlock();
    write(*b, go_on);
    held.lock();
    leave(b);
    if (to_write_.empty() && !stop_ && failed_ && written_ - synced_ >= least_to_sync)
      sync_meanwhile(held);
  }
}

/// A disk with a large cache, as virtual ones have, would do all its work in the last sync, when nothing is computed
/// any more. One that is the limit is never idle, and is not asked.
void stream_file::sync_meanwhile(lock& held) {
  synced_ = written_;
  syncing_ = true;
  held.unlock();
  auto done = sync_file(fd_.get(), path_);
  held.lock();
  syncing_ = false;
  if (!done)
    failed_ = done; // the system tells it once: the last sync would succeed
  changed_.notify_all();
}

/// Releases the lock meanwhile; false when there is nothing to compute.
bool stream_file::compute_one(lock& held) {
  if (to_compute_.empty())
    return false;
  auto* b = to_compute_.front();
  to_compute_.pop_front();
  held.unlock();
  each_(b->number, {b->data, b->size});
  held.lock();
  leave(b);
  return true;
}

void stream_file::help() {
  lock held{mutex_};
  while (!stop_)
    if (!compute_one(held))
      changed_.wait(held, [&] { return stop_ || !to_compute_.empty(); });
}

/// With the lock held.
std::size_t stream_file::free_from_here() const {
  auto left = buffer_size - filling_->size;
  const auto here = static_cast<std::size_t>(filling_ - all_.data());
  for (std::size_t i = 1; i < in_turn_ && all_[(here + i) % in_turn_].users == 0; ++i)
    left += buffer_size;
  return left;
}

/// Rather than wait, the caller computes.
template <class Condition>
void stream_file::work_until(lock& held, Condition holds) {
  while (!holds())
    if (!compute_one(held))
      changed_.wait(held, [&] { return holds() || !to_compute_.empty(); });
}

std::size_t stream_file::room(std::size_t size, std::span<std::uint8_t*> parts) {
  if (size > overhang)
    return 0;
  lock held{mutex_};
  in_turn_ = all_.size();
  in_ring_ = true;
  const auto ring = in_turn_ * buffer_size, count = std::min(parts.size(), (ring - buffer_size) / size);
  work_until(held, [&] { return free_from_here() >= count * size; });
  const auto next = static_cast<std::size_t>(filling_->data - memory_.data()) + filling_->size;
  for (std::size_t i = 0; i < count; ++i)
    parts[i] = memory_.data() + (next + i * size) % ring;
  return count;
}

/// With the lock held; null while it is in use. Until `room` needs them in a ring the first free one is taken: most
/// are then never touched, and the others stay in the processor's cache.
stream_file::buffer* stream_file::next_to_fill() {
  const auto here = static_cast<std::size_t>(filling_ - all_.data());
  const auto choice = in_ring_ ? std::span{all_}.subspan((here + 1) % in_turn_, 1) : std::span{all_}.first(in_turn_);
  const auto free = std::ranges::find(choice, 0, &buffer::users);
  return free == choice.end() ? nullptr : &*free;
}

status stream_file::await_free() {
  lock held{mutex_};
  work_until(held, [this] { return next_to_fill() != nullptr; });
  filling_ = next_to_fill();
  filling_->size = 0;
  return failed_;
}

void stream_file::hand_over() {
  lock held{mutex_};
  filling_->users = 2;
  filling_->number = handed_over_++;
  to_write_.push_back(filling_);
  to_compute_.push_back(filling_);
  changed_.notify_all();
  if (threads_.size() == 1) // nobody else does it
    compute_one(held);
}

status stream_file::append(bytes_view data) {
  size_ += data.size();
  while (!data.empty()) {
    auto part = data.first(std::min(data.size(), buffer_size - filling_->size));
    if (auto* to = filling_->data + filling_->size; to != part.data())
      std::memmove(to, part.data(), part.size());
    filling_->size += part.size();
    data = data.subspan(part.size());
    if (filling_->size == buffer_size) {
      hand_over();
      WEIR_CHECK(await_free());
    }
  }
  return {};
}

status stream_file::await_all() {
  lock held{mutex_};
  work_until(held,
             [this] { return !syncing_ && std::ranges::all_of(all_, [](const buffer& b) { return b.users == 0; }); });
  return failed_;
}

status stream_file::finish(bytes_view front) {
  if (filling_->size > 0) {
    hand_over();
    WEIR_CHECK(await_free());
  }
  WEIR_CHECK(await_all());
  if (!front.empty()) {
    set_direct(fd_.get(), false); // not whole pages
    WEIR_CHECK(write_all_at(fd_.get(), front, 0, path_));
  }
  return sync_file(fd_.get(), path_);
}

} // namespace weir
