#pragma once
// A node that encrypts sends a plain CAR to providers only if the request says so.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/replication.hpp"
#include "storage/records/reader.hpp"

namespace weir::datasets {

/// Checks the request for a replication or a single deal against what its CARs are. errc::precondition.
status check_encryption_choice(const records::reader& state, const archive_context* archive, const replication& wanted,
                               encryption_choice choice);

} // namespace weir::datasets
