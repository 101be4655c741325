#pragma once
// The one way to run an operation. Every front end only translates its protocol into this call.
//
// It authorizes the caller, validates the request, waits in a cluster until this member has applied the log, replaces
// the caller of a granted collection, and forwards the request to the leader if the operation's owner runs there.
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// For a front end that decodes requests by their description. `request` has passed `schema::request_input`. The
/// context keeps its dynamic type, and `op` outlives the task.
task<schema::boxed> call_operation(std::shared_ptr<context> c, const operation& op, schema::boxed request);

/// Runs the operation of `core_operations` that takes this type of request. Only one may take it.
task<schema::boxed> call_by_type(const context& c, schema::boxed request);

template <class Response>
Response unbox_response(const schema::boxed& response) {
  if constexpr (std::is_same_v<Response, nothing>)
    return {};
  else
    return *response.get<Response>();
}

template <class Request>
task<typename Request::response> call(const context& c, Request request) {
  return call_by_type(c, schema::boxed::make(std::move(request))).map(&unbox_response<typename Request::response>);
}

} // namespace weir::api
