#pragma once
// S3's error codes. https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html
#include "messages/types/result.hpp"

#include <optional>
#include <string_view>

namespace weir::api::s3 {

struct error_code {
  std::string_view name;
  int status;
};

namespace errors {
inline constexpr error_code bad_digest{"BadDigest", 400};
inline constexpr error_code bucket_not_empty{"BucketNotEmpty", 409};
inline constexpr error_code entity_too_large{"EntityTooLarge", 400};
inline constexpr error_code entity_too_small{"EntityTooSmall", 400};
inline constexpr error_code incomplete_body{"IncompleteBody", 400};
inline constexpr error_code invalid_access_key_id{"InvalidAccessKeyId", 403};
inline constexpr error_code invalid_bucket_name{"InvalidBucketName", 400};
inline constexpr error_code invalid_bucket_state{"InvalidBucketState", 409};
inline constexpr error_code invalid_digest{"InvalidDigest", 400};
inline constexpr error_code invalid_object_state{"InvalidObjectState", 403};
inline constexpr error_code invalid_part{"InvalidPart", 400};
inline constexpr error_code invalid_part_order{"InvalidPartOrder", 400};
inline constexpr error_code invalid_policy_document{"InvalidPolicyDocument", 400};
inline constexpr error_code invalid_request{"InvalidRequest", 400};
inline constexpr error_code invalid_retention_period{"InvalidRetentionPeriod", 400};
inline constexpr error_code invalid_tag{"InvalidTag", 400};
inline constexpr error_code invalid_uri{"InvalidURI", 400};
inline constexpr error_code key_too_long{"KeyTooLongError", 400};
inline constexpr error_code malformed_auth_header{"AuthorizationHeaderMalformed", 400};
inline constexpr error_code malformed_auth_query{"AuthorizationQueryParametersError", 400};
inline constexpr error_code malformed_post{"MalformedPOSTRequest", 400};
inline constexpr error_code malformed_xml{"MalformedXML", 400};
inline constexpr error_code metadata_too_large{"MetadataTooLarge", 400};
inline constexpr error_code method_not_allowed{"MethodNotAllowed", 405};
inline constexpr error_code missing_content_length{"MissingContentLength", 411};
inline constexpr error_code no_such_bucket{"NoSuchBucket", 404};
inline constexpr error_code no_such_key{"NoSuchKey", 404};
inline constexpr error_code no_such_version{"NoSuchVersion", 404};
inline constexpr error_code request_time_too_skewed{"RequestTimeTooSkewed", 403};
inline constexpr error_code sha256_mismatch{"XAmzContentSHA256Mismatch", 400};
} // namespace errors

/// The code that follows from the errc. `missing` is that of errc::not_found.
error_code code_of(const error& e, std::string_view missing);

/// Keeps the code of one request's error, where no errc stands for it, until the response is sent.
class refusal {
public:
  /// Returns the error that ends the request.
  error operator()(const error_code& code, std::string message) {
    code_ = code;
    return fail(errc::protocol, std::move(message));
  }
  error_code code_for(const error& e, std::string_view missing) const {
    return code_ && e.code == errc::protocol ? *code_ : code_of(e, missing);
  }

private:
  std::optional<error_code> code_;
};

} // namespace weir::api::s3
