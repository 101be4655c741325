#pragma once
// How the Warm Storage client (adapters/warm) attaches to the chain actor and shares its call budget.
#include "adapters/chain/rpc_client.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/warm.hpp"

namespace weir::lotus {

/// Created, used and destroyed on the chain actor's loop.
class warm_extension {
public:
  using answer = std::function<void(result<warm::response_message>)>;

  virtual ~warm_extension() = default;
  /// Calls `done` once, on the loop, at the latest in the destructor.
  virtual void handle(warm::request_message request, answer done) = 0;
  /// Gets each head that the chain node reports, before the listeners do.
  virtual void on_head(const tipset& head) = 0;
  virtual void on_wrong_network() = 0;
};

} // namespace weir::lotus
