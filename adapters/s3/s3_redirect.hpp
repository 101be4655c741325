#pragma once
// Finds the region and the endpoint that an S3 server names for a bucket that it does not serve itself.
#include "adapters/datasets/s3_store.hpp"

namespace weir::datasets {

/// Returns the endpoint at which to repeat the request, or nothing if the answer names no other. Requests carry the
/// session token, so the scheme stays the same, and the host stays the same or within the configured host's domain.
std::optional<s3_endpoint> redirected_endpoint(const s3_endpoint& from, const std::string& bucket,
                                               const http::client_response& answer);

} // namespace weir::datasets
