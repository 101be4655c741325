#pragma once
// One deal request to a simulated provider, over HTTP or libp2p. Any thread may answer it, once.
#include "messages/types/bytes.hpp"

#include <memory>
#include <string>

namespace weir::devnet {

enum class market_request : std::uint8_t { proposal, status, ask };

class market_call {
public:
  virtual ~market_call() = default;

  /// Whether the request came over libp2p, where the provider answers as Boost does.
  virtual bool boost() const = 0;
  virtual void respond(bytes cbor) = 0;
  /// Ends the call without a CBOR response. A libp2p stream is closed, because it has no status codes.
  virtual void refuse(int http_status, std::string text) = 0;
  /// Sends more than any client accepts.
  virtual void send_endless() = 0;
};

using market_call_ptr = std::shared_ptr<market_call>;

} // namespace weir::devnet
