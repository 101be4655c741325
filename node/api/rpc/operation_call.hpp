#pragma once
// Runs one call of a generated method. The operation runs on the HTTP thread, as it does for every other front end.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

/// Calls of generated methods that one connection may have in progress.
inline constexpr std::size_t max_generated_calls = 1024;

kj::Promise<void> call_generated(const session_ptr& s, const api::operation& op, capnp::InterfaceSchema::Method method,
                                 any_call call);

} // namespace weir::rpc
