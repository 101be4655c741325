#pragma once
// Hears of revoked tokens, so that watches that are silent end too.
#include "messages/actors/records.hpp"
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

struct ear_state {
  explicit ear_state(log_listener::pointer) {}
  static constexpr const char* name = "remote-tokens";
};

/// On the KJ thread; `node` outlives it.
log_listener::behavior_type token_ear(log_listener::stateful_pointer<ear_state> self, core* node);

} // namespace weir::rpc
