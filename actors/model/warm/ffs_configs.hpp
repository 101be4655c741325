#pragma once
// What a storage config means for warm copies, which are rented and have no term.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/ffs_config.hpp"
#include "storage/records/reader.hpp"

namespace weir::ffs {

/// Says how long warm copies last and who pays, and names the fields of a stored config that they cannot meet.
std::string warm_config_note(const cold_config& config);

/// errc::invalid_argument if the config gets warm copies, and sets a field that they cannot meet. That includes the
/// `max_price` of the scheduler that would run it. `archive` may be null.
status check_warm_config(const records::reader& state, const archive_context* archive, const cold_config& config,
                         const token_amount& max_price = {});

} // namespace weir::ffs
