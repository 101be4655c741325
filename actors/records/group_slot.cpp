#include "actors/records/group_slot.hpp"

#include <utility>

namespace weir {

group_slot::usage group_slot::used() const {
  std::lock_guard guard{lock_};
  return used_;
}

// Not with the lock: who adds one after the other would have it again before the writer is awake, each time.
void group_slot::add(records::record_store& store, transaction what, std::size_t bytes, unix_ms now) {
  std::unique_lock guard{lock_};
  if (!open_)
    open_ = store.begin_group(last_);
  adding_ = true;
  guard.unlock();
  open_->add(std::move(what), now);
  guard.lock();
  adding_ = false;
  ++used_.transactions;
  used_.bytes += bytes;
  if (!std::exchange(awaited_, false))
    return;
  close();
  guard.unlock();
  closed_.notify_one();
}

void group_slot::close() {
  last_ = std::exchange(open_, nullptr);
  used_ = {};
}

bool group_slot::needs_word() const {
  std::lock_guard guard{lock_};
  return open_ && !writing_;
}

bool group_slot::wakes_writer() {
  std::lock_guard guard{lock_};
  return open_ && !std::exchange(writing_, true);
}

std::shared_ptr<records::transaction_group> group_slot::take() {
  std::unique_lock guard{lock_};
  writing_ = open_ != nullptr;
  if (!writing_)
    return nullptr;
  awaited_ = adding_;
  if (awaited_)
    closed_.wait(guard, [this] { return !awaited_; });
  else
    close();
  return last_;
}

} // namespace weir
