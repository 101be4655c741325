#pragma once
// Blocking HTTP calls to the services around data sets, which one call can cancel from any thread.

#include "adapters/http/blocking_client.hpp"
#include "adapters/json/value.hpp"

#include <memory>
#include <mutex>

namespace weir::datasets {

class web {
public:
  /// A client for one thread. It keeps its connections.
  std::shared_ptr<http::blocking_client> client(http::client_options options = {});
  /// Ends all running and later calls with errc::cancelled.
  void cancel();
  bool cancelled();

private:
  std::mutex mutex_;
  std::vector<std::weak_ptr<http::blocking_client>> clients_;
  bool cancelled_ = false;
};

/// Returns the body of a successful response. Errors begin with `service`; a 404 is errc::not_found.
result<std::string> fetch_body(http::blocking_client& client, std::string_view service, http::client_request request);
result<json::value> fetch_json(http::blocking_client& client, std::string_view service, http::client_request request);

} // namespace weir::datasets
