#pragma once
// The services of providers.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id provider_settings{"provider_settings"};

} // namespace weir::service_ids
