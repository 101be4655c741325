#pragma once
// The S3 API. A bucket is a collection and an object is an entry of it; see docs/s3.md.
#include "adapters/http/exchange.hpp"

namespace weir::api {

struct services;

http::handler s3_handler(services& node);

} // namespace weir::api
