#pragma once
// Sends bytes that are generated on the blocking pool, such as the outer CAR of an encrypted piece. It supports HEAD,
// Range and ETag like a file, in parts of 1 MiB.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

struct generated_download {
  std::string type;
  std::string etag; ///< with its quotes
  std::uint64_t size = 0;
  std::function<result<bytes>(std::uint64_t offset, std::size_t length)> generate;
  loop::file_observer observer; ///< may be null
  bool is_for_provider = false; ///< it keeps to the upload limit
};

/// Whether a file for a provider must be sent with `send_generated`, because sendfile(2) keeps to no limit.
bool has_upload_limit(const services& node);
/// Returns a `generate` that reads the file.
result<decltype(generated_download::generate)> read_parts_of(const std::string& path);

/// An error in the first part gets its own status. A later one cuts the connection.
void send_generated(services& node, const http::exchange_ptr& x, generated_download what);

} // namespace weir::api
