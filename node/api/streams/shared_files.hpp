#pragma once
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// The download behind a share link.
operations shared_file_operations();

} // namespace weir::api
