#pragma once
// Verifies AWS Signature Version 4, in the Authorization header or a presigned URL. Version 2 is accepted as well,
// because boto3 presigns URLs with it by default.
// https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-authenticating-requests.html
#include "adapters/http/message.hpp"
#include "messages/types/ids.hpp"
#include "node/api/s3/errors.hpp"

#include <array>

namespace weir::api::s3 {

inline constexpr std::string_view unsigned_payload = "UNSIGNED-PAYLOAD";
inline constexpr std::string_view empty_sha256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

/// What a request claims, before anything is verified.
struct claimed_signature {
  bool version_2 = false;
  bool presigned = false;
  std::string access_key;
  std::string signature;
  std::string time;  ///< "20130524T000000Z"; in version 2 the date or the expiry as it was sent
  std::string scope; ///< "20130524/us-east-1/s3/aws4_request"
  std::string signed_headers;
  std::string payload_hash;
  std::int64_t valid_from = 0, valid_until = 0; ///< seconds since 1970
};

/// Verifies the signatures of an aws-chunked body, each of which covers the one before it.
struct signature_chain {
  std::array<std::uint8_t, 32> key{};
  std::string time, scope, previous;

  /// `kind` is "PAYLOAD" or "TRAILER", and `hashes` the last lines of the string to sign.
  bool verify_next(std::string_view kind, std::string_view hashes, std::string_view signature);
};

/// Copies the headers that a presigned URL carries in its query into the request's headers, and then parses.
result<claimed_signature> parse_signature(http::request& r, refusal& refuse_as);
/// `host_bucket` is the bucket that the Host header names, if any.
result<signature_chain> verify_signature(const http::request& r, const claimed_signature& claimed,
                                         std::string_view secret, std::int64_t now, std::string_view host_bucket,
                                         refusal& refuse_as);

/// The whole of `text` as a number in this base, without a sign.
std::optional<std::uint64_t> parse_unsigned(std::string_view text, int base = 10);
/// "2026-12-26T05:00:00Z", also with a fraction of a second or another offset.
std::optional<unix_ms> parse_iso_time(std::string_view text);
/// "2026-12-26T05:00:00.000Z"
std::string iso_time(unix_ms time);
/// "Sat, 26 Dec 2026 05:00:00 GMT"
std::string http_time(unix_ms time);
/// Formats seconds since 1970 in UTC, as strftime does.
std::string format_time(std::int64_t seconds, const char* format);

} // namespace weir::api::s3
