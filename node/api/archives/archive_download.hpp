#pragma once
// `GET /archive`: folders or a selection of contents, collections and data sets as one tar archive.
#include "node/api/core/http_call.hpp"

namespace weir::api {

operations archive_operations();

} // namespace weir::api
