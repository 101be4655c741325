#pragma once
// Writes the stored settings that this member was started with into the records.
#include "actors/model/encryption/stored_settings.hpp"
#include "actors/support/service/service.hpp"

namespace weir::service_ids {
inline constexpr service_id settings_recorder{"settings_recorder"};
} // namespace weir::service_ids

namespace weir {

std::shared_ptr<service> make_settings_recorder();

} // namespace weir
