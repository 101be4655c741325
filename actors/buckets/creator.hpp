#pragma once
// The service that opens buckets, assigns batches and loose contents to them, and marks them ready.
//
// in:  content.stored, content.requeued, content.wanted, the requests of requests.hpp, ticks
// out: content.assigned, bucket.created, bucket.filled, bucket.ready
#include "actors/buckets/requests.hpp"
#include "actors/model/buckets/rules.hpp"

namespace weir {

class service;

std::shared_ptr<service> make_bucket_creator(bucket_policy policy);

} // namespace weir
