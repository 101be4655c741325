#pragma once
// Decodes a request's body and checks it against everything that the headers and trailers say about it.
#include "messages/types/collections.hpp"
#include "node/api/s3/aws_chunked.hpp"
#include "node/api/s3/checksum.hpp"

#include <memory>

namespace weir::api::s3 {

class payload_reader {
public:
  /// `hash` is the signed value of x-amz-content-sha256. Without `with_checksum`, x-amz-checksum- headers are about
  /// something else than this body. `refuse_as` outlives the reader.
  static result<std::shared_ptr<payload_reader>> create(const http::request& r, const std::string& hash,
                                                        const signature_chain& chain, bool with_checksum,
                                                        refusal& refuse_as);
  explicit payload_reader(refusal& refuse_as) : refuse_as_{refuse_as} {}

  status feed(bytes_view data, const body_sink& sink);
  /// `md5` is that of the decoded bytes.
  status finish(bytes_view md5);

  /// Of the decoded body, as the headers state it.
  std::optional<std::uint64_t> declared_size() const { return declared_size_; }
  /// The checksum header that `finish` verified; its name is empty when the request had none.
  const entry_header& checksum() const { return checksum_; }

private:
  status choose_checksum(const http::request& r);
  error chunk_error(const error& why) const;

  refusal& refuse_as_;
  std::optional<aws_chunked_decoder> chunked_;
  std::optional<std::uint64_t> declared_size_;
  std::uint64_t size_ = 0;
  bytes expected_sha256_, expected_md5_;
  running_checksum sha256_, running_;
  entry_header checksum_;
};

} // namespace weir::api::s3
