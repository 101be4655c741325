#pragma once
// Passes a request that continues an upload to the member that has the upload, over the members' own connections. That
// member authenticates and serves it like any other request. HTTP thread only.
#include "adapters/http/exchange.hpp"
#include "node/operations/collections/upload_homes.hpp"

namespace weir::loop {
class host;
}

namespace weir::api {

enum class relayed_listener : std::uint8_t { api, s3 };

/// Call it for an authenticated request, before its body is read. True: the request has its response. False: this node
/// has the upload, or no member that answers.
task<bool> relay_upload(context c, http::exchange_ptr x, relayed_listener listener, upload_key key);

/// Serves what the other members relay, and their questions for this member's uploads.
void serve_relayed_uploads(loop::host& http_thread, services& node, http::handler api, http::handler s3);

} // namespace weir::api
