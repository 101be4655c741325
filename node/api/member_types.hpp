#pragma once
// What kind of JSON each member of a request's body is. A name means one thing
// in the whole API, so that one look does for every handler: whatever else came
// would be read as if it were not there.
#include "adapters/json/value.hpp"

namespace weir::api {

/// errc::invalid_argument names the first member that is something else; null is as good as none.
status check_types(const json::value& body);

/// The JSON schema of a member of this name.
std::string_view schema_of_member(std::string_view name);

} // namespace weir::api
