#pragma once
// The journal for readers that may be a little or far behind: the newest
// transactions from memory, older ones from the disk. Bounded: 4 MiB or 4,096
// transactions in memory.
#include "storage/records/store.hpp"

#include <deque>
#include <map>
#include <memory>

namespace weir {

class log_tail {
public:
  explicit log_tail(std::shared_ptr<const records::record_store> store) : store_{std::move(store)} {}

  /// The next one; a gap forgets what came before it.
  void push(committed_ptr entry);

  /// What follows `after`, in order, as far as `limits` go and not beyond
  /// `upto`. errc::compacted, errc::corrupt, errc::io.
  result<std::vector<committed_ptr>> read(revision after, revision upto, records::log_limits limits) const;

  /// Null when it is no longer, or not yet, in memory.
  committed_ptr find(revision rev) const;

  /// The transaction with its groups expanded. Callers share the result for as long as one of them holds it.
  result<committed_ptr> expand(const committed_ptr& entry) const;
  const records::record_store& store() const { return *store_; }

  std::size_t size() const { return recent_.size(); }

private:
  struct held {
    committed_ptr entry;
    std::size_t bytes;
  };
  std::shared_ptr<const records::record_store> store_;
  std::deque<held> recent_;
  std::size_t bytes_ = 0;
  mutable std::map<revision, std::weak_ptr<const committed>> expanded_;
  mutable committed_ptr last_expanded_; ///< kept until the next push, for the other listeners of an announcement
};

} // namespace weir
