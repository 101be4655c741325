#pragma once
// Whether a name is in use as an owner. Tokens and S3 keys can have any owner, with or without an account.
#include "storage/records/store.hpp"

namespace weir::accounts {

/// Whether the name owns a credential or data of any kind, or has owned a content that is now removed. It reads whole
/// tables, so call it on the pool.
result<bool> owns_anything(const records::record_store& store, const owner_id& name);

} // namespace weir::accounts
