#pragma once
// Reads a range of an object, piece by piece. An offloaded object is retrieved from a provider.
#include "node/api/s3/s3_call.hpp"

namespace weir::api {
class file_read;
}

namespace weir::api::s3 {

class object_reader {
public:
  /// The range lies inside the object. An entry without a content is read by its CID. `c` outlives the reader, and the
  /// reader outlives its tasks.
  object_reader(const s3_call& c, const collection_entry& entry, std::uint64_t offset, std::uint64_t length)
      : call_{c}, content_{entry.content}, root_{entry.cid}, at_{offset}, end_{offset + length} {}

  bool at_end() const { return at_ >= end_; }
  /// The next piece, which is not empty.
  task<http::owned_bytes> next() { return root_.codec() == codec::raw ? read_single_block() : read_file_piece(); }

private:
  task<http::owned_bytes> read_single_block();
  task<http::owned_bytes> read_file_piece();

  const s3_call& call_;
  content_id content_;
  cid root_;
  std::uint64_t at_, end_;
  std::shared_ptr<file_read> file_;
};

} // namespace weir::api::s3
