#pragma once
#include "actors/support/schema/records.hpp"
#include "messages/types/ffs_config.hpp"
#include "node/operations/schema/patch.hpp"

namespace weir::api {

using config_patch = schema::patch<ffs::cid_config>;

/// Applies the patch, which may be in Powergate's shape. errc::invalid_argument names a member that is unknown or whose
/// value does not fit.
result<ffs::cid_config> patched_config(const ffs::cid_config& base, config_patch change);

} // namespace weir::api
