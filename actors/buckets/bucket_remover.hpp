#pragma once
// The part of the bucket creator's interface that removes a named bucket.
#include "messages/actors/buckets.hpp"

namespace weir {

/// Closes the bucket with the request's id, and opens no successor.
using bucket_remover_actor = caf::typed_actor<caf::replies_to<atom::remove, close_bucket>::with<bucket>>;

} // namespace weir
