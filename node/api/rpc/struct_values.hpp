#pragma once
// Converts between described types and the structs of the generated schema, by name. A field that a stale schema lacks
// is left out. Unlike in weir.capnp, an optional value is absent only when its pointer is null.
#include "node/operations/core/operation.hpp"

#include <capnp/dynamic.h>

namespace weir::rpc {

void write_struct(capnp::DynamicStruct::Builder to, const schema::type& of, const void* object);

/// Decodes and validates the member `request` of a method's parameters.
result<schema::boxed> read_request(capnp::DynamicStruct::Reader params, const api::operation& op);

} // namespace weir::rpc
