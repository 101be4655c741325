#pragma once
// An S3 prefix as the source of a data set, as the destination of its CARs, or as a vault. Requests are signed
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

struct object_version {
  std::string name, id, etag;
  std::uint64_t size = 0;
  bool is_latest = false, is_delete_marker = false;
};

class s3_store : public remote_source {
public:
  s3_store(web& net, clients::s3_endpoint endpoint, s3_location location);

  status list(const std::string& folder, const std::function<status(remote_item)>& visit) override;
  status read(const list_entry& entry, const std::function<status(bytes_view)>& sink) override;
  /// `version` is the id of one, or empty for the current one.
  status read(const list_entry& entry, const std::string& version, const std::function<status(bytes_view)>& sink);
  /// Visits the versions of the objects that are directly in `folder` and begin with `start`, each object's newest
  /// first. errc::forbidden if the key may not list versions, and errc::unsupported if the server cannot.
  status list_versions(const std::string& folder, const std::string& start,
                       const std::function<void(object_version)>& visit);
  /// The default retention of the bucket's object lock, as in "30 days in the mode COMPLIANCE"; empty if none is shown.
  std::string default_retention();
  /// An object of more than 16 MiB is sent in parts. It exists only after a success.
  status upload(const std::string& name, const vaults::file_producer& produce);
  status upload(const std::string& name, const file_prefix& file);
  /// errc::forbidden if a policy or a lock refuses it.
  status remove(const std::string& name, const std::string& version = {});

  errc no_answer = errc::io; ///< the code of a request that gets no response
  /// Gets the size of each slice of a request's body, and returns how long that waits. May be null.
  std::function<std::chrono::milliseconds(std::size_t)> pace;

private:
  result<http::client_response> attempt(clients::s3_call& call);
  /// Returns the last response, whatever its status.
  result<http::client_response> exchange(clients::s3_request request);
  /// The response is a success. errc::cancelled also during the delay before a retry.
  result<http::client_response> send(clients::s3_request request);
  std::string prefix_of(const std::string& folder) const;
  status sleep(std::chrono::milliseconds time);
  std::string url_of(const std::string& name) const;

  web& net_;
  std::shared_ptr<http::blocking_client> client_;
  clients::s3_session session_;
};

} // namespace weir::datasets
