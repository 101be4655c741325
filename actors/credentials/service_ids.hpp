#pragma once
// The services of credentials.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id credentials{"credentials"};

} // namespace weir::service_ids
