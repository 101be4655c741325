#pragma once
// The group of transactions that the record_store fills and its record_writer
// takes, between their two threads: as soon as a group is on the disk, the
// writer takes what was filled meanwhile. A message for each group would keep
// the disk waiting for as long as the other one takes to get to it.
#include "storage/records/store.hpp"

#include <condition_variable>
#include <memory>
#include <mutex>

namespace weir {

class group_slot {
public:
  struct usage {
    std::size_t transactions = 0;
    std::size_t bytes = 0;
  };

  // For the record_store.
  usage used() const;
  void add(records::record_store& store, transaction what, std::size_t bytes, unix_ms now);
  /// There is something, and the writer does not look by itself.
  bool needs_word() const;
  /// The same, and it counts as told.
  bool wakes_writer();

  /// For the writer: null when nothing is there; then it is told of the next one.
  /// Waits at most for the one transaction that is being added.
  std::shared_ptr<records::transaction_group> take();

private:
  /// The open group is the writer's from now on. With the lock.
  void close();

  mutable std::mutex lock_; ///< guards all
  std::condition_variable closed_;
  std::shared_ptr<records::transaction_group> open_;
  std::shared_ptr<records::transaction_group> last_; ///< taken before; `open_` is built upon it
  usage used_;
  bool writing_ = false;
  bool adding_ = false;  ///< a transaction is half in the open group
  bool awaited_ = false; ///< the writer came meanwhile: who adds closes the group
};

using group_slot_ptr = std::shared_ptr<group_slot>;

} // namespace weir
