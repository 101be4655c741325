#pragma once
// An S3 prefix as the source of a data set, or as the destination of its CARs. Requests use path style, and are signed
// unless there are no credentials. A request that S3 throttles or fails is retried with back-off for up to a minute,
// and a redirect to the bucket's region is followed.

#include "adapters/datasets/web.hpp"
#include "adapters/s3/sigv4.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "storage/datasets/aws_credentials.hpp"
#include "storage/datasets/remote_source.hpp"

namespace weir::datasets {

struct s3_endpoint {
  std::string url; ///< without a path
  std::string region;
  aws_credentials who{}; ///< empty for anonymous requests
  /// Reads the credentials again, because temporary ones are replaced before they expire. May be null.
  std::function<result<aws_credentials>()> reload{};
};

struct s3_location {
  std::string bucket;
  std::string prefix; ///< empty, or ends with a slash

  /// Reads s3://BUCKET[/PREFIX]. errc::invalid_argument.
  static result<s3_location> parse(std::string_view text);
};

class s3_store : public remote_source {
public:
  s3_store(web& net, s3_endpoint endpoint, s3_location location)
      : net_{net}, client_{net.client()}, endpoint_{std::move(endpoint)}, location_{std::move(location)} {}

  status list(const std::string& folder, const std::function<status(remote_item)>& visit) override;
  status read(const list_entry& entry, const std::function<status(bytes_view)>& sink) override;
  /// A file of more than 16 MiB is sent in parts.
  status upload(const std::string& name, const file_prefix& file);

private:
  using query = std::vector<std::pair<std::string, std::string>>;

  /// `name` is below the prefix. Without one, the request is for the bucket.
  http::client_request request(const std::string& verb, const std::optional<std::string>& name, query parameters,
                               http::owned_bytes body) const;
  result<http::client_response> send(const std::string& verb, const std::optional<std::string>& name,
                                     const query& parameters, const http::owned_bytes& body = {},
                                     std::optional<http::byte_range> range = {});
  /// Returns whether the credentials have changed.
  bool reload_credentials();
  /// Waits before the retry with this number. errc::cancelled.
  status back_off(int retry);
  status upload_parts(const std::string& name, const std::string& id, int fd, const file_prefix& file);

  web& net_;
  std::shared_ptr<http::blocking_client> client_;
  bool has_answered_ = false;
  s3_endpoint endpoint_;
  s3_location location_;
};

} // namespace weir::datasets
