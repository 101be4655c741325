#pragma once
// Reads of the S3 endpoint in [dataset_s3], with the node's credentials. `weir verify` compares with them.
#include "node/operations/core/operation.hpp"

namespace weir::api {

operations s3_source_operations();

} // namespace weir::api
