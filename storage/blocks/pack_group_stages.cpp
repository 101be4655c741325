// The way of a group of small blocks from memory into its pack and the index.
#include "storage/blocks/pack_group.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

/// Takes the open group to its end, or waits until another thread has moved one. Releases the lock meanwhile.
void pack_group::advance(lock& held) {
  if (!file_taken_ && !open_.fresh && !pack_->is_here()) // what is written to a deleted file is nowhere
    begin_pack(open_);
  if (file_taken_ || ending_ > 0 || open_.entries.empty() || (open_.fresh && !indexing_.entries.empty()))
    return changed_.wait(held);
  write_open(held);
  index_written(held);
}

void pack_group::write_open(lock& held) {
  file_taken_ = true;
  std::swap(open_, writing_);
  go_on_after(open_, writing_);
  if (writing_.end() >= limits_.pack_bytes)
    begin_pack(open_);
  held.unlock();
  auto done = write(writing_);
  held.lock();
  changed_.wait(held, [this] { return indexing_.entries.empty(); });
  if (!done)
    writing_.failed = done;
}

void pack_group::index_written(lock& held) {
  std::swap(writing_, indexing_);
  // A small group is not worth waking everybody once more.
  const bool next_begins = open_.used >= limits_.group_bytes / 2 && !has_upkeep(indexing_);
  if (next_begins) {
    file_taken_ = false;
    changed_.notify_all();
  }
  held.unlock();
  if (indexing_.failed.ok())
    indexing_.failed = index(indexing_);
  if (!next_begins)
    upkeep(indexing_);
  held.lock();
  if (!indexing_.failed.ok()) {
    for (auto& owner : indexing_.owners)
      owner->failed = indexing_.failed;
    if (!writing_.entries.empty())
      writing_.failed = indexing_.failed; // it stands behind the place where the pack ends
    begin_pack(open_);
  }
  if (!next_begins)
    file_taken_ = false;
  waiting_ -= indexing_.entries.size();
  ended_ = indexing_.number;
  indexing_.clear();
  changed_.notify_all();
}

status pack_group::write(batch& b) {
  auto done = b.fresh ? write_fresh(b) : file_->write({b.memory.data(), b.used}, b.start);
  if (done && !b.fresh) {
    crash_point("packs.appended");
    done = file_->sync();
  }
  crash_point("packs.synced");
  return done;
}

status pack_group::index(const batch& b) {
  std::vector<pack_set::new_block> blocks;
  blocks.reserve(b.entries.size());
  for (const auto& e : b.entries)
    blocks.push_back({b.view(e.key, e.key_size), b.start + e.at, e.size, e.absent_at});
  auto done = packs_.extend(pack_, b.end(), blocks);
  crash_point("packs.grown");
  return done;
}

bool pack_group::has_upkeep(const batch& b) const {
  return !b.failed.ok() || b.end() >= std::min(limits_.pack_bytes, noted_ + limits_.note_every);
}

/// After an error the pack ends where it was good: nobody can say what of this group is on the disk.
void pack_group::upkeep(const batch& b) {
  if (!b.failed.ok() || b.end() >= limits_.pack_bytes)
    leave_pack();
  else if (has_upkeep(b) && packs_.note_growth(pack_, false))
    noted_ = b.end();
}

/// A file that is not listed is nobody's: the next `open` lists it, and then a compaction removes it.
status pack_group::write_fresh(batch& b) {
  leave_pack();
  WEIR_TRY(auto name, packs_.name_own_pack());
  auto begin = [&]() -> status {
    WEIR_TRY(auto file, append_file::create(name));
    file_ = std::move(file);
    WEIR_CHECK(file_->write({b.memory.data(), b.used}, 0));
    crash_point("packs.appended");
    WEIR_CHECK(file_->sync());
    WEIR_CHECK(sync_folder(name.parent_path()));
    WEIR_TRY(pack_, packs_.list_growing(name, b.front));
    noted_ = b.front;
    return {};
  };
  auto done = begin();
  if (!done) {
    file_.reset();
    (void)remove_file(name);
  }
  return done;
}

/// What cannot be noted now is found by the next `open`.
void pack_group::leave_pack() {
  if (pack_) {
    (void)file_->cut(pack_->bytes);
    (void)packs_.note_growth(pack_, true);
  }
  pack_ = nullptr;
  file_.reset();
}

status pack_group::end_pack(const pack_set::pack_pointer& p) {
  lock held{mutex_};
  WEIR_CHECK(prepare()); // else a writer who comes next would go on with it
  ++ending_;
  changed_.wait(held, [this] { return !file_taken_ && indexing_.entries.empty(); });
  --ending_;
  changed_.notify_all();
  if (pack_ != p)
    return {};
  begin_pack(open_);
  leave_pack();
  return {};
}

} // namespace weir
