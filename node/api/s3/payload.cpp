#include "node/api/s3/payload.hpp"

#include "messages/types/base64.hpp"

#include <algorithm>

namespace weir::api::s3 {

result<std::shared_ptr<payload_reader>> payload_reader::create(const http::request& r, const std::string& hash,
                                                               const signature_chain& chain, bool with_checksum,
                                                               refusal& refuse_as) {
  auto reader = std::make_shared<payload_reader>(refuse_as);
  if (hash == "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" || hash == "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER") {
    reader->chunked_.emplace(chain);
  } else if (hash == "STREAMING-UNSIGNED-PAYLOAD-TRAILER"
             || (hash == unsigned_payload && r.fields.has("x-amz-decoded-content-length"))) {
    reader->chunked_.emplace(std::nullopt);
  } else if (hash != unsigned_payload) {
    reader->expected_sha256_ = from_hex(hash).value_or(bytes{});
    if (reader->expected_sha256_.size() != sizeof(sha256_digest))
      return fail(errc::invalid_argument,
                  "x-amz-content-sha256 must be a SHA-256 in hexadecimal, UNSIGNED-PAYLOAD or a "
                  "supported STREAMING- value.");
    reader->sha256_ = start_checksum("x-amz-checksum-sha256");
  }
  reader->declared_size_ =
      reader->chunked_ ? parse_unsigned(r.header("x-amz-decoded-content-length").value_or("")) : r.content_length;
  if (const auto md5 = r.header("content-md5")) {
    reader->expected_md5_ = base64_decode(*md5).value_or({});
    if (reader->expected_md5_.size() != 16)
      return refuse_as(errors::invalid_digest, "Content-MD5 must be 16 bytes in base64.");
  }
  for (const auto* name : {"x-amz-checksum-xxhash64", "x-amz-checksum-xxhash3", "x-amz-checksum-xxhash128"})
    if (r.fields.has(name))
      return fail(errc::unsupported, "XXHash checksums are not supported. Use a CRC or a SHA checksum.");
  if (with_checksum)
    WEIR_CHECK(reader->choose_checksum(r));
  return reader;
}

status payload_reader::choose_checksum(const http::request& r) {
  const auto trailer = r.fields.joined("x-amz-trailer");
  for (const auto& kind : checksum_kinds) {
    if (!r.fields.has(kind.header) && !http::has_token(trailer, kind.header))
      continue;
    if (!checksum_.name.empty())
      return refuse_as_(errors::invalid_request, "A request may have only one x-amz-checksum- header.");
    checksum_ = {std::string{kind.header}, r.fields.joined(kind.header)};
    running_ = start_checksum(kind.header);
  }
  if (checksum_.name.empty() && !trailer.empty())
    return fail(errc::unsupported, "The checksum in x-amz-trailer is not supported.");
  return {};
}

error payload_reader::chunk_error(const error& why) const {
  return why.code == errc::malformed ? refuse_as_(errors::incomplete_body, why.message) : why;
}

status payload_reader::feed(bytes_view data, const body_sink& sink) {
  auto decoded = [&](bytes_view piece) {
    size_ += piece.size();
    for (const auto* sum : {&sha256_, &running_})
      if (sum->update && !piece.empty())
        sum->update(piece);
    sink(piece);
  };
  if (!chunked_)
    decoded(data);
  else if (const auto fed = chunked_->feed(data, decoded); !fed)
    return chunk_error(fed.error());
  if (size_ > declared_size_.value_or(size_))
    return refuse_as_(errors::incomplete_body, "The body is longer than x-amz-decoded-content-length says.");
  return {};
}

status payload_reader::finish(bytes_view md5) {
  if (chunked_) {
    const auto trailers = chunked_->finish();
    if (!trailers)
      return chunk_error(trailers.error());
    if (checksum_.value.empty())
      checksum_.value = trailers->joined(checksum_.name);
  }
  if (size_ != declared_size_.value_or(size_))
    return refuse_as_(errors::incomplete_body, "The body is shorter than its headers say.");
  if (sha256_.finish && sha256_.finish() != expected_sha256_)
    return refuse_as_(errors::sha256_mismatch, "The body does not match x-amz-content-sha256.");
  if (!expected_md5_.empty() && !std::ranges::equal(md5, expected_md5_))
    return refuse_as_(errors::bad_digest, "The body does not match Content-MD5.");
  if (running_.finish && base64_encode(running_.finish()) != checksum_.value)
    return refuse_as_(errors::bad_digest, "The body does not match " + checksum_.name + ".");
  return {};
}

} // namespace weir::api::s3
