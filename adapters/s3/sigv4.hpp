#pragma once
// AWS Signature Version 4, for signing requests and for verifying them:
// https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
// libcurl's own (CURLOPT_AWS_SIGV4, 7.88) signs neither queries nor keys with
// odd characters as S3 wants them, and cannot be tested against the published vectors.
#include "adapters/http/headers.hpp"
#include "storage/datasets/aws_credentials.hpp"
#include "storage/hash/digest.hpp"

#include <utility>
#include <vector>

namespace weir::clients {

inline constexpr std::string_view sigv4_algorithm = "AWS4-HMAC-SHA256";
inline constexpr const char* sigv4_time_format = "%Y%m%dT%H%M%SZ";

/// Names and values that are not percent-encoded, in any order.
using s3_query = std::vector<std::pair<std::string, std::string>>;

struct signed_request {
  std::string verb;
  std::string path; ///< coded, begins with "/"
  s3_query query;
  http::headers fields;     ///< Host is one of them; all are signed
  std::string payload_hash; ///< hexadecimal SHA-256 of the body
};

struct signing {
  datasets::aws_credentials who;
  std::string region;
  std::string service = "s3";
  std::string time; ///< "20130524T000000Z"
};

/// The query as it is signed: "a=b&c=".
std::string canonical_query(const s3_query& query);
/// `scope` is "20130524/us-east-1/s3/aws4_request".
sha256_digest signing_key(std::string_view secret, std::string_view scope);
/// The hexadecimal signature. The fields are signed with the names and in the order that they have.
std::string signature_of(const signed_request& what, const sha256_digest& key, const std::string& time,
                         const std::string& scope);

/// Value of the Authorization field. `fields` has x-amz-date and x-amz-content-sha256 already.
std::string sign(signed_request what, const signing& how);
/// "20130524T000000Z" of a Unix time in seconds.
std::string amz_time(std::int64_t unix_seconds);

} // namespace weir::clients
