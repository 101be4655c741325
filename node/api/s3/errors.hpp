#pragma once
// S3's error codes. https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html
#include "messages/types/result.hpp"

#include <string_view>

namespace weir::api::s3 {

struct error_code {
  std::string_view name;
  int status;
};

/// An error of the S3 protocol that no errc stands for, such as BadDigest. Its code travels in `limit`. All other
/// errors are plain ones, which a table maps.
error s3_error(std::string_view code, std::string message);
/// The code of any error. `missing` is that of errc::not_found.
error_code code_of(const error& e, std::string_view missing);

} // namespace weir::api::s3
