#pragma once
// Reads a range of an object, piece by piece. An offloaded object is retrieved from a provider.
#include "node/api/s3/s3_call.hpp"

namespace weir::api::s3 {

struct range_consumer {
  /// Takes the next piece, and calls `more` when it wants another. `more` is empty with the last piece.
  std::function<void(const http::owned_bytes& piece, const std::function<void()>& more)> take;
  std::function<void(const error&)> fail;
};

/// `length` is not 0, and the range lies inside the object. An entry without a content is read by its CID.
void read_object_range(const s3_call& c, const collection_entry& entry, std::uint64_t offset, std::uint64_t length,
                       range_consumer consumer);

} // namespace weir::api::s3
