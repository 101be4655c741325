#pragma once
// The capabilities that have methods with their own code.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

wire::Weir::Client make_entrance(books_ptr books);
wire::Reading::Client make_reading(session_ptr s);
wire::Storing::Client make_storing(session_ptr s);
wire::InstanceReading::Client make_instance_reading(session_ptr s, const instance_id& of);
wire::Devnet::Client make_devnet(session_ptr s);

} // namespace weir::rpc
