#pragma once
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// Generates a token of an instance. The record is not stored yet.
ffs::made_token new_instance_token(const instance_id& of, const ffs::token_wish& wanted, unix_ms now);

} // namespace weir::api
