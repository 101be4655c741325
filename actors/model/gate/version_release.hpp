#pragma once
// What the release gate needs to know of a version that a rule ends, and what it answers.
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/model/gate/release_gate.hpp"

#include <span>

namespace weir {

struct expiring_version {
  const collection_entry& entry;
  /// The contents of newer versions that stay. Empty if the path was deleted, or is deleted now.
  std::span<const content_id> newer{};
  unix_ms due{};           ///< when the rule ends it; 0 for a rule that only counts versions
  std::int64_t lead = 0;   ///< of the chain, when the time was recorded that `due` counts from
  bool is_current = false; ///< it only becomes an old version if it is locked, so its lock does not count
};

/// Without a permit, the other members say when to ask again.
struct version_decision {
  release_decision release{};
  unix_ms retry_at{};            ///< by the node's clock; 0 is never
  unix_ms retry_at_head{};       ///< by the chain's; 0 is never
  bool waits_for_copies = false; ///< when a newer version has become safer
};

} // namespace weir
