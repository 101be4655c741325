#pragma once
// `GET /file-batch`: many small files in one response.
#include "node/api/core/http_call.hpp"

namespace weir::api {

operations file_batch_operations();

} // namespace weir::api
