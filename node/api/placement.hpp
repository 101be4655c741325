#pragma once
// The members that uploads and buckets share: providers, excludeProviders and allowPadding.
#include "node/api/core/call.hpp"

namespace weir::api {

result<provider_filter> provider_filter_of(const json::value& body);
/// errc::forbidden unless the caller is the operator, whose money the approval protects.
result<bool> allow_padding_of(const caller& who, const json::value& body);

/// GET /estimate.
void show_estimate(call c);

} // namespace weir::api
