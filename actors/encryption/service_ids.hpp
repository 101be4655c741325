#pragma once
// The services of encryption.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id encryption{"encryption"};

} // namespace weir::service_ids
