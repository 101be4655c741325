#pragma once
// One request of the Estuary V1 API, and what its handlers share. A handler translates the request into calls of
// operations, and their responses into Estuary's JSON. Where no operation has the data, it renders a snapshot.
#include "adapters/json/build.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/estuary/errors.hpp"
#include "node/operations/core/call.hpp"

namespace weir::api::estuary {

/// No list has more items. Estuary's have no limit.
inline constexpr std::size_t max_items = 10'000;

/// `limit` and `offset`.
struct paging {
  std::size_t limit = max_items, offset = 0;

  /// Appends an item unless it is before the offset. Returns whether more are wanted.
  template <class Item>
  bool add(std::vector<Item>& list, Item item) {
    if (offset > 0)
      --offset;
    else if (list.size() < limit)
      list.push_back(std::move(item));
    return list.size() < limit;
  }
};

struct public_totals;

struct request : http_call {
  json::value body{};
  paging page{}; ///< from the query, on a paged route
  std::shared_ptr<public_totals> totals{};

  std::string capture(std::string_view name) const { return std::string{x->request().capture(name)}; }
  /// The first of these query parameters that is not empty.
  std::string query(std::string_view name, std::string_view legacy_name = {}) const;
  bool flag(std::string_view name) const { return query(name) == "true"; }
  /// Sends a JSON response as it is. Null sends no body.
  void send(int code, const json::value& document) const;
  /// The operator's rights, for public data.
  context as_operator() const;
  /// The caller without the operator's rights, so that a list has only the caller's own items.
  context as_user() const;
};

/// Returns the body of the response. The request lives until the task ends.
using action = std::function<task<json::value>(const request&)>;

struct route {
  std::string_view paths; ///< the verb and one or more paths, separated by spaces
  access allowed;
  action serve;
  int status = 200;
  bool reads_body = false;         ///< the handler reads the body, which is otherwise parsed as JSON
  std::size_t default_limit = 0;   ///< 0 unless the route takes `limit` and `offset`
  std::vector<error_row> errors{}; ///< for the errors of the handler

  route paged(std::size_t limit = 500) && {
    default_limit = limit;
    return std::move(*this);
  }
  route with_errors(std::vector<error_row> rows) && {
    errors = std::move(rows);
    return std::move(*this);
  }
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

/// What a handler returns when it has sent the response itself.
json::value already_sent();
bool is_already_sent(const json::value& document);

/// Sends an error, and returns `already_sent()`.
json::value refuse(const request& r, const error_kind& kind, std::string_view details);
/// Sends the error as the first matching row says, or else as on every route.
json::value refuse(const request& r, const error& why, const std::vector<error_row>& rows = {});
/// Answers 501 with `replacement`, for a route that served only Estuary's internals.
error not_implemented(std::string_view replacement);

/// For `map`: answers any response with this document.
struct answer_with {
  json::value document{};
  template <class Response>
  json::value operator()(const Response&) const {
    return document;
  }
};

using render_function = std::function<result<json::value>(const records::reader&)>;
/// Runs `f` on the pool, so it must use only the first half of `services`.
task<json::value> render(const request& r, render_function f);

template <result<json::value> (*Render)(const request&, const records::reader&)>
task<json::value> show(const request& r) {
  return render(r, [r](const records::reader& state) { return Render(r, state); });
}

/// Calls a list operation page by page, and returns the wanted part of the items that `keep` accepts.
template <class Request, class Item = typename decltype(Request::response::items)::value_type>
task<std::vector<Item>> list_items(context c, Request q, paging wanted = {},
                                   std::type_identity_t<std::function<bool(const Item&)>> keep = {}) {
  constexpr std::size_t max_page = 1000;
  q.limit = static_cast<std::uint32_t>(
      keep || wanted.offset > max_page ? max_page : std::min(wanted.limit + wanted.offset, max_page));
  std::vector<Item> found;
  while (!c.is_cancelled()) {
    WEIR_AWAIT(auto listed, call(c, q));
    for (auto& item : listed.items)
      if ((!keep || keep(item)) && !wanted.add(found, std::move(item)))
        co_return std::move(found);
    if (listed.next.empty())
      co_return std::move(found);
    q.after = listed.next;
    WEIR_AWAIT_CHECK(delay(c.self, c.node->commits.timer, {})); // some pages are read on this thread
  }
  co_return fail(errc::cancelled);
}

/// A list of what `convert` makes of each item. It runs on the pool, like the function of `render`.
template <class Item, class Convert>
task<json::value> render_each(const request& r, task<std::vector<Item>> listed, Convert convert) {
  WEIR_AWAIT(auto items, std::move(listed));
  WEIR_AWAIT_RESULT(auto list, render(r, [items = std::move(items), convert](const records::reader&) {
                      auto made = json::array();
                      for (const auto& item : items)
                        made.items.push_back(convert(item));
                      return made;
                    }));
  co_return list;
}

/// Stands for the integer id of a "content", "deal", "bucket" or "user" until the response is sent. An empty id is 0.
json::value number(std::string_view kind, const std::string& id);
/// Replaces those placeholders, and numbers the objects that have no number yet.
task<json::value> with_numbers(const request& r, json::value document);

/// errc::too_large for a body of more than `limit` bytes.
task<std::string> read_body(const request& r, std::size_t limit);

/// Sets a member of an object.
void set(json::value& object, std::string_view name, const json::literal& content);
/// RFC 3339. Time 0 is Go's zero time.
std::string time_text(unix_ms time);

} // namespace weir::api::estuary
