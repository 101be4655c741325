#pragma once
// The service that wakes the deal maker for pieces with too few good deals. It checks pieces and not buckets, because
// the replication target outlives the bucket.
//
// in:  deals that failed or ended, changed contents, new and degraded pieces; all pieces at the start and once a day
#include "actors/buckets/requests.hpp"

namespace weir {

class service;

std::shared_ptr<service> make_bucket_checker();

} // namespace weir
