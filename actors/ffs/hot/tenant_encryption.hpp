#pragma once
// Keeps an FFS instance from making deals, which may be plain, for data that another owner stores encrypted. An
// instance that has the bytes can always stage them. All functions may be called from any thread.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/ffs.hpp"
#include "storage/blocks/block_io.hpp"
#include "storage/records/store.hpp"

#include <functional>
#include <memory>

namespace weir::ffs {

/// Checks a push by the records alone. errc::forbidden for the root of an encrypted content of the operator or of
/// another instance; errc::precondition if the config asks for encryption and the instance's data is in a plain piece.
status check_push_encryption(const records::reader& state, const archive_context* archive, const instance_id& tenant,
                             const cid& root, const cid_config& config);

/// Checks every block of a DAG that is to become a content of the instance, which can take long. errc::forbidden.
status check_no_encrypted_blocks(const std::shared_ptr<records::record_store>& records, const archive_context* archive,
                                 block_source& blocks, const instance_id& tenant, const cid& root,
                                 const std::function<status()>& go_on);

} // namespace weir::ffs
