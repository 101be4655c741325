#pragma once
// The compiled schema of messages/rpc/operations.capnp. The server works by reflection and does not include the
// generated header, which is large.
#include <capnp/schema.h>

namespace weir::rpc {

/// The other interfaces are reached through its method `open`.
capnp::InterfaceSchema bootstrap_schema();
/// The union of the records that watches carry.
capnp::StructSchema record_schema();

} // namespace weir::rpc
