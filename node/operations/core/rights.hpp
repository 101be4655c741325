#pragma once
// The rights for what an upload can do besides adding. An operation that an upload-only key may call asks here before
// it replaces anything.
#include "messages/types/collections.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

/// For a caller who asks to overwrite the path: errc::forbidden if it has an entry that the caller may not replace.
/// False means that the write must fail if an entry appears there later.
result<bool> may_replace(const context& c, const collection_id& collection, const std::string& path);

} // namespace weir::api
