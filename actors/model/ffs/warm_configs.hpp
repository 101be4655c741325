#pragma once
// What a storage config means for warm copies, which are rented and have no term.
#include "messages/types/ffs_config.hpp"

namespace weir::ffs {

/// Says how long warm copies last and who pays, and names each field that was set and has no effect on them.
std::string warm_config_note(const cold_config& config);

} // namespace weir::ffs
