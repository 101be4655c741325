#pragma once
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// errc::not_found also for another owner's bucket.
result<bucket> find_bucket(const caller& who, const records::reader& r, const std::string& id);

} // namespace weir::api
