#pragma once
// Gives an unpacked content a problem while a block of it has no copy, because its owner may still have the source. A
// packed content has the problems of its pieces instead.
#include "actors/store/local_store/store_parts.hpp"

#include <map>

namespace weir::local_store {

class incomplete_contents {
public:
  explicit incomplete_contents(const store_parts& parts) : parts_{parts} {}

  /// Finds those that the records name, and those that the ledger found incomplete at this start.
  task<nothing> load();
  /// No source has the block.
  task<nothing> add_holders_of(cid block);
  /// In a cluster: adds the unpacked contents that no member has any more.
  task<nothing> add_without_holder();
  /// Clears the problem of those that are complete again.
  task<nothing> clear_complete();

  std::vector<content_id> ids() const;
  bool empty() const { return missing_.empty(); }

private:
  using missing_blocks = std::map<content_id, cid>; ///< one block that each content lacks

  task<nothing> set_problem(const content_id& id, const problem& now);

  const store_parts& parts_;
  missing_blocks missing_;
};

} // namespace weir::local_store
