#pragma once
// An S3 prefix as the source of a data set, or as the destination of its CARs. Requests use path style, and are signed
// unless there are no credentials. A request that S3 throttles or fails is retried with back-off for up to 85 seconds,
// and a redirect to the bucket's region is followed.

#include "adapters/datasets/web.hpp"
#include "adapters/s3/s3_session.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/vault/vault_store.hpp"

namespace weir::datasets {

struct s3_location {
  std::string bucket;
  std::string prefix; ///< empty, or ends with a slash

  /// Reads s3://BUCKET[/PREFIX]. errc::invalid_argument.
  static result<s3_location> parse(std::string_view text);
};

class s3_store : public remote_source {
public:
  s3_store(web& net, clients::s3_endpoint endpoint, s3_location location);

  status list(const std::string& folder, const std::function<status(remote_item)>& visit) override;
  status read(const list_entry& entry, const std::function<status(bytes_view)>& sink) override;
  /// An object of more than 16 MiB is sent in parts. It exists only after a success.
  status upload(const std::string& name, const vaults::file_producer& produce);
  status upload(const std::string& name, const file_prefix& file);
  status remove(const std::string& name);

  errc no_answer = errc::io; ///< the code of a request that gets no response

private:
  /// The response is a success. errc::cancelled also during the delay before a retry.
  result<http::client_response> send(clients::s3_request request);
  status create(clients::s3_request request);
  status sleep(std::chrono::milliseconds time);
  std::string url_of(const std::string& name) const;

  web& net_;
  std::shared_ptr<http::blocking_client> client_;
  clients::s3_session session_;
};

} // namespace weir::datasets
