#pragma once
// The CID of an imported deal or of a single deal is only a claim, and may name or link to another owner's blocks. Such
// a content gives no right to any block until a restore has found its whole DAG in its own piece.
#include "messages/types/records.hpp"

namespace weir {

inline error unverified_content(const content_id& id) {
  return fail(errc::precondition,
              "The content is unverified: only a deal says what its piece contains. Restore it first, or push it with "
              "hot.allowUnfreeze.",
              id.value);
}

} // namespace weir
