#pragma once
// The contents that exist only as loose blocks.
#include "messages/types/records.hpp"

namespace weir {

inline bool waits_for_packing(const content& c) {
  return c.local && c.state < content_state::packed;
}

/// Whether the content cannot be packed, because some of its blocks are damaged or missing.
inline bool has_holes(const content& c) {
  return waits_for_packing(c) && (c.problem.code == errc::corrupt || c.problem.code == errc::not_found);
}

} // namespace weir
