#pragma once
// The services of FFS.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id ffs_settings{"ffs_settings"};

} // namespace weir::service_ids
