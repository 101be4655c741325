#pragma once
// Reads the credentials of an S3 source. No error repeats the text, which is secret.
#include "messages/types/result.hpp"

#include <string>
#include <string_view>

namespace weir::datasets {

struct aws_credentials {
  std::string access_key, secret_key;
  std::string session_token{}; ///< of temporary credentials

  friend bool operator==(const aws_credentials&, const aws_credentials&) = default;
};

/// Accepts one line ACCESS-KEY:SECRET-KEY, AWS's shared credentials file, or the same keys as environment variables.
/// Without a `profile` it takes [default], or the file's only profile. errc::malformed.
result<aws_credentials> parse_aws_credentials(std::string_view raw, const std::string& profile);

} // namespace weir::datasets
