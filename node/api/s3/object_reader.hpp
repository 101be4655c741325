#pragma once
// Reads a range of an object, piece by piece. An offloaded object is retrieved from a provider.
#include "node/api/s3/s3_call.hpp"
#include "node/api/streams/file_read.hpp"

namespace weir::api::s3 {

class object_reader {
public:
  /// The range lies inside the object. An entry without a content is read by its CID. `c` outlives the reader, and the
  /// reader outlives its tasks.
  object_reader(const s3_call& c, const collection_entry& entry, std::uint64_t offset, std::uint64_t length);

  bool at_end() const { return file_.at_end(); }
  /// The next piece, which is not empty.
  task<http::owned_bytes> next();

private:
  const s3_call& call_;
  content_id unchecked_; ///< the content, until it is known to be readable
  file_read file_;
};

} // namespace weir::api::s3
