#pragma once
// The definition of an operation. Routes, validation, Cap'n Proto conversion, the OpenAPI document, the references,
// the dashboard's types and simple commands are all derived from it.
//
// A handler has one of two forms:
//   result<Response> handler(const context&, const Request&);
//   status handler(const context&, const Request&, const reply<Response>&);
// The second either returns an error, or returns success and completes the reply exactly once. The request lives only
// until the handler returns.
#include "node/operations/core/context.hpp"
#include "node/operations/schema/records.hpp"

namespace weir::api {

struct empty_object {
  static void describe(schema::builder&) {}
};
using no_request = empty_object;

using operation_function = status (*)(const context&, const void* request, const completion&);

struct operation_details {
  int status = 200;                    ///< of a success. An operation whose response is `nothing` defaults to 204.
  bool secret = false;                 ///< the response is never stored for an Idempotency-Key
  std::string_view description{};      ///< what a user needs to know beyond the summary
  std::string_view consumes{};         ///< the media type of a body that the handler reads itself
  std::string_view produces{};         ///< the media type of a response that is not JSON
  std::string_view prefix = "/api/v1"; ///< of the path. Routes without one accept any query parameter.
  std::string_view listener = "api";
};

/// Where HTTP carries a field of the request.
enum class field_place : std::uint8_t { path, query, body, none };

struct operation : operation_details {
  std::string_view name; ///< "contents.list"
  std::string_view verb;
  std::string_view path; ///< With the role `tenant`, {instance} is not a field of the request.
  access allowed;
  std::string_view summary;
  const schema::type* request = nullptr;
  const schema::type* response = nullptr; ///< null when there is none, or it is not JSON
  operation_function run = nullptr;

  field_place place_of(const schema::field& f) const;
  /// Whether HTTP requests have a JSON body.
  bool has_json_body() const { return verb != "GET" && consumes.empty(); }
};

using operations = std::vector<operation>;

/// Every operation that does not depend on a transport.
const operations& core_operations();
/// Null when there is none of this name.
const operation* find_operation(const operations& among, std::string_view name);

/// `route` is the verb, a space and the path.
operation make_operation(std::string_view name, std::string_view route, access allowed, std::string_view summary,
                         const operation_details& details, const schema::type& request, const schema::type* response,
                         operation_function run);

template <class Response>
const schema::type* response_type() {
  if constexpr (std::is_same_v<Response, nothing>)
    return nullptr;
  else
    return &schema::type_of<Response>();
}

template <auto Handler>
struct handler_traits;

template <class Request, class Response, result<Response> (*Handler)(const context&, const Request&)>
struct handler_traits<Handler> {
  using request = Request;
  using response = Response;
  static status run(const context& c, const void* input, const completion& done) {
    WEIR_TRY(const auto value, Handler(c, *static_cast<const Request*>(input)));
    done.succeed(&value);
    return {};
  }
};

template <class Request, class Response, status (*Handler)(const context&, const Request&, const reply<Response>&)>
struct handler_traits<Handler> {
  using request = Request;
  using response = Response;
  static status run(const context& c, const void* input, const completion& done) {
    return Handler(c, *static_cast<const Request*>(input), reply<Response>{done});
  }
};

template <auto Handler>
operation define(std::string_view name, std::string_view route, access allowed, std::string_view summary,
                 const operation_details& details = {}) {
  using traits = handler_traits<Handler>;
  return make_operation(name, route, allowed, summary, details, schema::type_of<typename traits::request>(),
                        response_type<typename traits::response>(), &traits::run);
}

} // namespace weir::api
