#pragma once
// The block store lacks the blocks of a piece while its file is replaced by a repaired one.
#include <shared_mutex>

namespace weir {

/// Each swap holds it, for all stores of the process. A check shares it while it asks whether a block is missing.
inline std::shared_mutex pack_swap_mutex;

} // namespace weir
