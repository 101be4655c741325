#pragma once
// Writes the stored settings that this member was started with into the records, and the defaults of the others.
#include "actors/model/encryption/stored_settings.hpp"
#include "actors/support/service/service.hpp"

namespace weir::service_ids {
inline constexpr service_id settings_recorder{"settings_recorder"};
} // namespace weir::service_ids

namespace weir {

/// Stores the defaults of the settings that the operator has not chosen. The transaction is empty if they are stored.
result<transaction_builder> store_default_settings(const records::record_store& store, const records::reader& state,
                                                   const archive_context& archive);

std::shared_ptr<service> make_settings_recorder();

} // namespace weir
