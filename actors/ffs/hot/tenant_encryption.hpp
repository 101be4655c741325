#pragma once
// Checks the encryption that an FFS config asks for.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/ffs.hpp"
#include "storage/records/reader.hpp"

namespace weir::ffs {

/// errc::precondition if the config asks for encryption and the instance's data is in a plain piece. Any thread may
/// call it.
status check_push_encryption(const records::reader& state, const archive_context* archive, const instance_id& tenant,
                             const cid& root, const cid_config& config);

} // namespace weir::ffs
