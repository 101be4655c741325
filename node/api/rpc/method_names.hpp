#pragma once
// Which operations get a generated method, and its name. The generator and the server both use this.
#include "node/operations/core/operation.hpp"

#include <span>

namespace weir::rpc {

/// The operation `cluster.pins.add` is the method `pinsAdd` of the capability `cluster`.
struct method_name {
  std::string capability, method;
  static method_name of(const api::operation& op);
};

/// A name as Cap'n Proto allows it: "ffs-cids" becomes "ffsCids".
std::string member_name(std::string_view name);

/// Operations that get no generated method.
struct method_exception {
  std::string_view operations; ///< a name, or a prefix that ends with a dot
  std::string_view reason;
  std::string_view served_by{}; ///< a method of weir.capnp with its own code; empty for an exemption

  bool covers(const api::operation& op) const {
    return operations.ends_with('.') ? op.name.starts_with(operations) : op.name == operations;
  }
};
std::span<const method_exception> method_exceptions();

/// All operations but the exceptions.
std::vector<const api::operation*> generated_operations();

} // namespace weir::rpc
