#pragma once
// `POST /file-stream`: thousands of files in one response, in the order in which their pieces have them.
#include "node/api/core/routes.hpp"

namespace weir::api {

operations file_stream_operations();

} // namespace weir::api
