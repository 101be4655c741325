#pragma once
// The size, the verdict and the price of what a name means.
#include "node/operations/resolve/resolved_name.hpp"

namespace weir::api {

/// Reads every content of `found`, and with `q.cost` every content that shares a piece with one. So it runs on the
/// pool. errc::not_found for a path that a collection does not have.
result<name_summary> summarize_name(const context& c, const records::reader& state, const resolved_name& found,
                                    const resolve_name_request& q);

/// Sets only the fields of `cost`, for all contents that the caller sees. It reads every group, so run it on the pool.
result<name_summary> summarize_cost(const records::reader& state, const caller& who);

} // namespace weir::api
