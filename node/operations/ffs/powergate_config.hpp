#pragma once
// Storage configs as Powergate writes them: hot.ipfs and cold.filecoin, names in camel case, snake case or as in its
// Go types, and 64-bit numbers as strings.
#include "adapters/json/value.hpp"

namespace weir::json {

/// Returns the config in Weir's shape. Members that it does not know stay as they are, for patched_config to refuse.
/// errc::invalid_argument for a setting that is given in both shapes, and for notifications.
result<value> from_powergate_shape(const value& config);

} // namespace weir::json
