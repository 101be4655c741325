#include "node/api/s3/errors.hpp"

#include <algorithm>
#include <array>

namespace weir::api::s3 {

namespace {

constexpr std::string_view s3_error_mark = "s3";

/// Every other code has the status 400.
constexpr auto error_statuses = std::to_array<error_code>({
    {"AccessDenied", 403},
    {"InvalidAccessKeyId", 403},
    {"InvalidObjectState", 403},
    {"QuotaExceeded", 403},
    {"RequestTimeTooSkewed", 403},
    {"SignatureDoesNotMatch", 403},
    {"NoSuchBucket", 404},
    {"NoSuchKey", 404},
    {"NoSuchUpload", 404},
    {"MethodNotAllowed", 405},
    {"BucketNotEmpty", 409},
    {"OperationAborted", 409},
    {"MissingContentLength", 411},
    {"PreconditionFailed", 412},
    {"InvalidRange", 416},
    {"InternalError", 500},
    {"NotImplemented", 501},
    {"ServiceUnavailable", 503},
    {"SlowDown", 503},
});

std::string_view s3_name_of(const error& e, std::string_view missing) {
  if (e.value == s3_error_mark && e.code == errc::protocol)
    return e.limit;
  switch (e.code) {
  case errc::not_found:
    return missing;
  case errc::already_exists:
  case errc::precondition:
    return "PreconditionFailed";
  case errc::unauthenticated:
  case errc::forbidden:
    return "AccessDenied";
  case errc::invalid_argument:
  case errc::invalid_path:
  case errc::malformed:
    return "InvalidArgument";
  case errc::too_large:
    return "InvalidRequest";
  case errc::unsupported:
    return "NotImplemented";
  case errc::conflict:
    return "OperationAborted";
  case errc::disk_full:
    return "QuotaExceeded";
  case errc::overloaded:
    return "SlowDown";
  default:
    return info(e.code).retry ? "ServiceUnavailable" : "InternalError";
  }
}

} // namespace

error s3_error(std::string_view code, std::string message) {
  return {errc::protocol, std::move(message), std::string{s3_error_mark}, std::string{code}};
}

error_code code_of(const error& e, std::string_view missing) {
  const auto name = s3_name_of(e, missing);
  const auto* known = std::ranges::find(error_statuses, name, &error_code::name);
  return known == error_statuses.end() ? error_code{name, 400} : *known;
}

} // namespace weir::api::s3
