#pragma once
// Chooses the object that a name means. The first of these steps that finds anything decides:
//   1. an id or a CID
//   2. the caller's names: contents, pins, collections and data sets, in this order
//   3. prefixes of the caller's CIDs and content ids
//   4. for the operator, steps 2 and 3 among the other owners
#include "node/operations/resolve/resolved_name.hpp"

namespace weir::api {

/// errc::not_found; errc::invalid_cid for what looks like a damaged CID; errc::invalid_argument for an ambiguous name
/// or a bad time. It scans records, so it runs on the pool.
result<resolved_name> look_up_name(const context& c, const records::reader& state, const resolve_name_request& q);

} // namespace weir::api
