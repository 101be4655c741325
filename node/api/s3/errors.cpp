#include "node/api/s3/errors.hpp"

#include <algorithm>
#include <array>

namespace weir::api::s3 {

namespace {

struct error_row {
  errc code;
  error_code answer;
};

/// errc::not_found depends on the request, and other codes on whether a retry can succeed.
constexpr auto codes_by_errc = std::to_array<error_row>({
    {errc::invalid_argument, {"InvalidArgument", 400}},
    {errc::invalid_path, {"InvalidArgument", 400}},
    {errc::malformed, {"InvalidArgument", 400}},
    {errc::too_large, {"InvalidRequest", 400}},
    {errc::unauthenticated, {"AccessDenied", 403}},
    {errc::forbidden, {"AccessDenied", 403}},
    {errc::signature, {"SignatureDoesNotMatch", 403}},
    {errc::disk_full, {"QuotaExceeded", 403}},
    {errc::conflict, {"OperationAborted", 409}},
    {errc::already_exists, {"PreconditionFailed", 412}},
    {errc::precondition, {"PreconditionFailed", 412}},
    {errc::invalid_range, {"InvalidRange", 416}},
    {errc::unsupported, {"NotImplemented", 501}},
    {errc::overloaded, {"SlowDown", 503}},
});

} // namespace

error_code code_of(const error& e, std::string_view missing) {
  if (e.code == errc::not_found)
    return {missing, 404};
  if (const auto* row = std::ranges::find(codes_by_errc, e.code, &error_row::code); row != codes_by_errc.end())
    return row->answer;
  return info(e.code).retry ? error_code{"ServiceUnavailable", 503} : error_code{"InternalError", 500};
}

} // namespace weir::api::s3
