#pragma once
// The service that packs ready buckets into pieces and completes them.
//
// in:  bucket.ready; at the start, every ready bucket that is not complete
// out: orders to the piece builder, and the transactions of complete.hpp
// A content that cannot be packed becomes unassigned, and the others are packed without it. After any other failure
// the bucket shows the problem and is retried.
#include "actors/buckets/complete.hpp"
#include "actors/buckets/requests.hpp"
#include "messages/actors/deals.hpp"

namespace weir {

class service;

/// With `awaits_asks`, a bucket is packed only after the providers were asked for their size limits.
std::shared_ptr<service> make_bucket_processor(piece_builder_actor builder, bool awaits_asks);

} // namespace weir
