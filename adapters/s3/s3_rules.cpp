#include "adapters/s3/s3_rules.hpp"

#include "adapters/s3/s3_xml.hpp"

#include <algorithm>
#include <array>

namespace weir::clients {

namespace {

constexpr std::uint64_t max_s3_part_size = std::uint64_t{5} << 30;

constexpr auto transient_codes = std::to_array<std::string_view>(
    {"RequestTimeout", "RequestTimeoutException", "Throttling", "ThrottlingException", "ThrottledException",
     "RequestThrottled", "RequestThrottledException", "TooManyRequestsException", "RequestLimitExceeded",
     "BandwidthLimitExceeded", "LimitExceededException", "SlowDown", "PriorRequestNotComplete",
     "ConditionalRequestConflict", "ClientDisconnect"});

} // namespace

bool is_success(const http::client_response& got, s3_result wants) {
  if (got.status > 299)
    return false;
  if (wants == s3_result::none)
    return true; // the body may be an object's bytes
  if (!xml_text(got.body, "Code").empty())
    return false;
  if (wants == s3_result::etag_field)
    return !got.fields.get("ETag").value_or("").empty();
  if (wants == s3_result::upload_id)
    return !xml_text(got.body, "UploadId").empty();
  return !xml_text(got.body, "ETag").empty() || parse_xml(got.body).child("CompleteMultipartUploadResult");
}

bool is_transient_s3_code(std::string_view code) {
  return std::ranges::find(transient_codes, code) != transient_codes.end();
}

bool is_retryable(const http::client_response& got, s3_result wants) {
  if (got.status < 300)
    return !is_success(got, wants);
  return got.status == 408 || got.status == 429 || (got.status >= 500 && got.status != 501)
         || is_transient_s3_code(xml_text(got.body, "Code"));
}

std::size_t first_part_size(std::size_t min_size, std::uint64_t expected_size) {
  return std::max<std::uint64_t>(min_size, std::min(expected_size / 7'500 + 1, max_s3_part_size));
}

std::size_t next_part_size(std::size_t size, std::size_t parts_sent, std::uint64_t bytes_sent) {
  return parts_sent < 8'000 ? size : std::max<std::uint64_t>(size, std::min(bytes_sent / 400, max_s3_part_size));
}

} // namespace weir::clients
