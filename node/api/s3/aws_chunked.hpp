#pragma once
// Decodes the aws-chunked content coding, with or without chunk signatures and trailers, in constant memory.
// https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-streaming-trailers.html
#include "node/api/s3/signature.hpp"
#include "storage/hash/digest.hpp"

#include <functional>

namespace weir::api::s3 {

using body_sink = std::function<void(bytes_view)>;

/// A chunk's bytes are passed on before its signature is checked, so keep nothing unless `finish` succeeds.
class aws_chunked_decoder {
public:
  /// Without `chain`, chunks have no signatures.
  explicit aws_chunked_decoder(std::optional<signature_chain> chain);

  status feed(bytes_view data, const body_sink& sink);
  /// Returns the trailers, with names in lower case.
  result<http::headers> finish();

private:
  enum class stage : std::uint8_t { chunk_header, chunk_data, chunk_end, trailers };
  status take_line(std::string_view line);
  status verify_chunk();

  std::optional<signature_chain> chain_;
  hash_stream hash_;
  stage stage_ = stage::chunk_header;
  std::string line_, signature_;
  std::uint64_t left_ = 0; ///< of the chunk
  std::size_t trailer_lines_ = 0;
  http::headers trailers_;
};

} // namespace weir::api::s3
