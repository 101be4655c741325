#pragma once
// The capabilities of messages/rpc/operations.capnp. Their methods are bound to operations by name.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

struct generated_interface {
  capnp::StructSchema::Field member; ///< of the struct Api
  /// By the ordinal of the method. Null for a method that the operation table no longer has.
  std::vector<const api::operation*> operations;
};

const std::vector<generated_interface>& generated_interfaces();

/// Serves Bootstrap.open.
kj::Promise<void> open_api(const books_ptr& books, any_call call);

} // namespace weir::rpc
