#pragma once
// The endpoint of an S3 server, and the one that it names for a bucket that it does not serve itself.
#include "adapters/http/client_types.hpp"
#include "storage/datasets/aws_credentials.hpp"

namespace weir::clients {

struct s3_endpoint {
  std::string url; ///< see `s3_url`
  std::string region = "us-east-1";
  datasets::aws_credentials who{}; ///< empty for anonymous requests
  /// Reads the credentials again, because temporary ones are replaced before they expire. May be null.
  std::function<result<datasets::aws_credentials>()> reload{};
};

/// An endpoint's URL. A host that begins with "{bucket}." selects virtual-host style.
struct s3_url {
  std::string origin; ///< scheme://host[:port], without "{bucket}."
  std::string path;   ///< empty, or without a slash at its end
  bool is_virtual_host = false;

  /// errc::invalid_argument, which does not repeat the text, because that may have a secret.
  static result<s3_url> parse(std::string text);
};

/// `from.url` is an origin. Returns the endpoint at which to repeat the request, or nothing if the answer names no
/// other. Requests carry the session token, so the scheme stays the same, and the host stays the same or within the
/// configured host's domain.
std::optional<s3_endpoint> redirected_endpoint(const s3_endpoint& from, const std::string& bucket,
                                               const http::client_response& answer);

} // namespace weir::clients
