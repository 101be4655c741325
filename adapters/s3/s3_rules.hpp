#pragma once
// Which answers of S3 count as success, which are retried, and how large the parts of an upload are.
// Retries follow the standard mode of the AWS SDK for Go (aws/retry/standard.go), with a few more statuses.
#include "adapters/http/client_types.hpp"

namespace weir::clients {

/// What a successful answer has to contain. S3 may send status 200 before it knows the outcome.
enum class s3_result : std::uint8_t { none, etag_field, upload_id, completed_object };

bool is_success(const http::client_response& got, s3_result wants);
/// Error codes for timeouts and throttling. S3 sends some of them with status 400.
bool is_transient_s3_code(std::string_view code);
/// 408, 429, the 500s but 501, a transient error code, and a status of the 200s without the wanted result.
bool is_retryable(const http::client_response& got, s3_result wants);

inline constexpr std::size_t max_s3_parts = 10'000;

/// Fits an object of `expected_size` bytes (0: not known) into 7,500 equal parts of at least `min_size` bytes.
std::size_t first_part_size(std::size_t min_size, std::uint64_t expected_size);
/// Parts stay equal, as some servers require, until 8,000 are sent. Then they grow fast enough for an object of
/// unknown size to reach 5 TiB with parts of 16 MiB at first.
std::size_t next_part_size(std::size_t size, std::size_t parts_sent, std::uint64_t bytes_sent);

} // namespace weir::clients
