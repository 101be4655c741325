#pragma once
// Finds out on a running node which held deletions of a collection would count in a recovery.
#include "actors/model/collections/held_deletions.hpp"
#include "actors/support/domain.hpp"

namespace weir::recovery {

struct deletion_review {
  revision at;            ///< of the records that were judged; it says nothing of later deletions
  unix_ms counted_before; ///< the deletions before this time count
  std::string waits_for;  ///< what the others wait for
};

/// It blocks. It reads the single files of a set only if the set has a write that is not safe or not recoverable yet.
result<deletion_review> review_deletions(const domain& env, const records::reader& state, const held_deletion& oldest);

} // namespace weir::recovery
