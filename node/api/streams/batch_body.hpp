#pragma once
// The body of `entries.batch`: a line of JSON that lists the files, followed by their bytes.
#include "actors/collections/put_many.hpp"

namespace weir::api {

/// Sets `files` and `data`. errc::malformed, errc::too_large, errc::invalid_argument.
result<collections::put_many_request> parse_batch_body(std::string_view body);

} // namespace weir::api
