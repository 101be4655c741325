#pragma once
// One request of the Estuary V1 API, and what its handlers share. A handler maps the request onto an operation, or
// renders records in Estuary's JSON.
#include "adapters/json/build.hpp"
#include "node/api/core/http_call.hpp"

namespace weir::api::estuary {

/// No list has more items. Estuary's have no limit.
inline constexpr std::size_t max_items = 10'000;

struct request : http_call {
  json::value body{};

  std::string capture(std::string_view name) const { return std::string{x->request().capture(name)}; }
  /// The first of these query parameters that is not empty.
  std::string query(std::string_view name, std::string_view legacy_name = {}) const;
  bool flag(std::string_view name) const { return query(name) == "true"; }
  /// Sends a JSON response as it is. Null sends no body.
  void send(int code, const json::value& document) const;
  /// The same request with the operator's rights, for public totals.
  request as_operator() const;
};

using answer = reply<json::value>;

/// Starts the work and follows the rule of handlers.
using action = status (*)(const request&, const answer&);
/// Renders records. It runs in the background, so it must use only the first half of `services`.
using view = result<json::value> (*)(const request&, const records::reader&);

struct route {
  std::string_view paths; ///< the verb and one or more paths, separated by spaces
  access allowed;
  action serve;
  int status = 200;
  bool reads_body = false; ///< the handler reads the body, which is otherwise parsed as JSON
};
using routes = std::vector<route>;

namespace level {
inline constexpr access anyone = allow::anyone;
inline constexpr access any_key{access::role::account};
inline constexpr access upload{access::role::account, ffs::scope::store, true};
inline constexpr access read = allow::account_reader;
inline constexpr access write{access::role::account, ffs::scope::store};
inline constexpr access account = allow::account_admin;
inline constexpr access admin = allow::admin;
} // namespace level

routes user_routes();
routes upload_routes();
routes content_routes();
routes collection_routes();
routes deal_routes();
routes miner_routes();
routes public_routes();
routes admin_routes();
routes admin_content_routes();
routes network_routes();

/// DELETE /content/{id}
status remove_content_route(const request& r, const answer& done);

/// An error with one of Estuary's reasons, such as ERR_INVALID_INPUT. The code selects the status.
error refusal(errc code, std::string reason, std::string details);
void send_error(const request& r, const error& why, int code = 0);
/// Answers 501 with `replacement`, for a route that served only Estuary's internals.
status not_implemented(std::string_view replacement);
/// Returns a reply that gives errors of this code a reason and another code.
answer with_reason(const answer& done, errc from, errc to, std::string reason);

/// Runs an operation of /api/v1 with the caller's rights. `arguments` has its fields; null members are left out.
status invoke(const request& r, std::string_view operation, const json::value& arguments, const answer& done);
/// The same, and replies with what `convert` makes of the response.
status invoke(const request& r, std::string_view operation, const json::value& arguments, const answer& done,
              const std::function<result<json::value>(const json::value&)>& convert);
/// Converts any response to {}.
result<json::value> as_empty_object(const json::value&);
/// Converts any response to an empty body.
result<json::value> as_no_body(const json::value&);

status render(const request& r, const answer& done,
              const std::function<result<json::value>(const records::reader&)>& f);

template <view Render>
status show(const request& r, const answer& done) {
  return render(r, done, [r](const records::reader& state) { return Render(r, state); });
}

/// Stands for the integer id of a "content", "deal", "bucket" or "user" until the response is sent. An empty id is 0.
json::value number(std::string_view kind, const std::string& id);
/// Replaces those placeholders, numbers the objects that have no number yet, and sends the response.
void send_with_numbers(const request& r, int code, json::value document);

/// `limit` and `offset`.
struct paging {
  std::size_t limit = 0, offset = 0;

  static result<paging> of(const request& r, std::size_t default_limit = 500);
  /// Appends an item unless it is before the offset. Returns whether more are wanted.
  bool add(json::value& list, json::value item);
};

/// Sets a member of an object.
void set(json::value& object, std::string_view name, const json::literal& content);
/// RFC 3339. Time 0 is Go's zero time.
std::string time_text(unix_ms time);

} // namespace weir::api::estuary
