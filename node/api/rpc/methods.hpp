#pragma once
// Binds methods of messages/rpc/weir.capnp to operations. Only streams and methods that return a capability have
// their own code.
#include "node/api/rpc/conversion.hpp"
#include "node/operations/core/operation.hpp"

#include <capnp/any.h>

namespace weir::rpc {

struct bound_method {
  capnp::InterfaceSchema::Method method;
  const api::operation* operation = nullptr;
  std::vector<std::pair<const schema::field*, std::string>> presets;
  struct_mapping params, results;
  bool needs_empty_params = false; ///< applies only to a call that sets no pointer

  /// Authorizes the call, decodes its parameters and runs the operation.
  task<schema::boxed> run(const api::context& c, capnp::AnyPointer::Reader from) const;
  void write_results(capnp::CallContext<capnp::AnyPointer, capnp::AnyPointer> call,
                     const schema::boxed& response) const;
};

const std::vector<bound_method>& bound_methods();
/// Null for a method that is not bound.
const bound_method* find_method(std::uint64_t interface_id, std::uint16_t method_id, capnp::AnyPointer::Reader params);

} // namespace weir::rpc
