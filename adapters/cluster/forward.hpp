#pragma once
// Passes one HTTP request to another server and its response back. Both bodies are streamed: each side is paused while
// the other is slow, so a request holds at most about 1 MiB. Loop thread only.
#include "adapters/http/client.hpp"
#include "adapters/http/exchange.hpp"

namespace weir::http {

struct forward_options {
  std::string base_url;
  headers fields; ///< of the request; those that concern only one connection are dropped
  /// Optional. Sees each part of the response's body.
  std::function<void(bytes_view)> on_data{};
  /// Called once, at the end. After an error before the response has begun, the caller must answer the request.
  /// With `may_repeat`, it can safely be forwarded to another server instead.
  std::function<void(const status& outcome, bool may_repeat)> done;
  bool is_read = false; ///< it changes nothing, whatever its method
};

/// Cancelling the returned call gives the server up: `done` then gets errc::cancelled.
std::weak_ptr<call> forward(client& over, const exchange_ptr& x, forward_options options);

} // namespace weir::http
