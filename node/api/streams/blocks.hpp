#pragma once
// The operations that send and receive single blocks, or a CAR of unpinned ones.
#include "node/api/core/http_call.hpp"

namespace weir::api {

operations block_stream_operations();

} // namespace weir::api
