#pragma once
// The capabilities that have methods with their own code.
#include "node/api/rpc/core.hpp"

namespace weir::rpc {

/// Finds the caller of the token, at the auth server if need be, and passes the new session to `use`.
kj::Promise<void> with_session(const books_ptr& books, const std::string& token,
                               const std::function<status(const session_ptr&)>& use);
status fill_session(wire::Session::Builder to, const session_ptr& s);

wire::Weir::Client make_entrance(books_ptr books);
wire::Reading::Client make_reading(session_ptr s);
wire::Storing::Client make_storing(session_ptr s);
wire::InstanceReading::Client make_instance_reading(session_ptr s, const instance_id& of);
wire::Devnet::Client make_devnet(session_ptr s);

} // namespace weir::rpc
