#pragma once
// Which contents want copies. The rest of the repair rule is in actors/model/deals/repair_rule.hpp.
#include "messages/types/records.hpp"

namespace weir::repair {

/// A content that has failed still wants its copies while it has its bytes.
inline bool is_wanted(const content& c) {
  return c.state != content_state::removed && (c.state != content_state::failed || c.local);
}

} // namespace weir::repair
