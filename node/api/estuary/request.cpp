#include "node/api/estuary/request.hpp"

#include "actors/model/contents/disk_wait.hpp"
#include "messages/types/times.hpp"
#include "node/api/core/body_budget.hpp"
#include "node/operations/accounts/remote_auth.hpp"
#include "node/operations/accounts/serial_numbers.hpp"

#include <algorithm>

namespace weir::api::estuary {

namespace {

using unnumbered = std::vector<accounts::serial_number>;

/// A placeholder is a number whose flag is set, and whose text is "KIND ID".
status fill_numbers(const records::reader& state, json::value& document, unnumbered& missing) {
  for (auto& item : document.items)
    WEIR_CHECK(fill_numbers(state, item, missing));
  for (auto& member : document.members)
    WEIR_CHECK(fill_numbers(state, member.second, missing));
  if (document.type != json::value::kind::number || !document.flag)
    return {};
  const auto space = document.text.find(' ');
  accounts::serial_number object{document.text.substr(0, space), document.text.substr(space + 1)};
  WEIR_TRY(const auto known, number_of(state, object.kind, object.id));
  if (known == 0)
    missing.push_back(std::move(object));
  else
    document = json::scalar(known);
  return {};
}

http::response cross_origin_response(int code, const json::value& document) {
  auto response = document.is_null() ? http::response::empty(code) : http::response::json(code, document.dump());
  response.fields.add("Access-Control-Allow-Origin", "*");
  return response;
}

http::response error_response(const error_kind& kind, std::string_view details) {
  const auto inner =
      json::object({{"code", kind.status}, {"reason", std::string{kind.reason}}, {"details", std::string{details}}});
  return cross_origin_response(kind.status, json::object({{"error", inner}}));
}

} // namespace

std::string request::query(std::string_view name, std::string_view legacy_name) const {
  const auto& params = x->request().params;
  const auto value = params.get(name).value_or("");
  return std::string{value.empty() && !legacy_name.empty() ? params.get(legacy_name).value_or("") : value};
}

void request::send(int code, const json::value& document) const {
  respond(cross_origin_response(code, document));
}

context request::as_operator() const {
  context privileged = *this;
  privileged.who = local_operator;
  return privileged;
}

context request::as_user() const {
  context plain = *this;
  plain.who.admin = false;
  return plain;
}

json::value already_sent() {
  return {json::value::kind::null, true, {}, {}};
}

bool is_already_sent(const json::value& document) {
  return document.is_null() && document.flag;
}

json::value refuse(const request& r, const error_kind& kind, std::string_view details) {
  r.respond(error_response(kind, details));
  return already_sent();
}

json::value refuse(const request& r, const error& why, const std::vector<error_row>& rows) {
  if (const auto row = std::ranges::find(rows, why.code, &error_row::code); row != rows.end())
    return refuse(r, row->kind, why.message);
  const bool expired = why.code == errc::unauthenticated && has_token_expired(*r.node, bearer_of(r.x->request()));
  auto response = error_response(expired ? errors::token_expired : kind_of_error(why.code), why.message);
  if (why.code == errc::rate_limited)
    response.fields.add("Retry-After", why.limit);
  if (is_disk_wait(why))
    response.fields.set("Retry-After", disk_wait_seconds);
  r.respond(std::move(response));
  return already_sent();
}

error not_implemented(std::string_view replacement) {
  return fail(errc::unsupported, "This route served only Estuary's internals. " + std::string{replacement});
}

task<json::value> render(const request& r, render_function f) {
  context reader = r;
  if (reader.who.owner.value.empty()) // the pool lets work without an owner fill the lane
    reader.who.owner = owner_id{"(anonymous)"};
  return reader.run_blocking(pool_lane::read, [node = r.node, f = std::move(f)]() -> result<json::value> {
    const auto state = node->newest();
    WEIR_TRY(auto document, f(*state));
    unnumbered missing;
    WEIR_CHECK(fill_numbers(*state, document, missing));
    return document;
  });
}

json::value number(std::string_view kind, const std::string& id) {
  return id.empty() ? json::scalar(0) : json::value{json::value::kind::number, true, std::string{kind} + " " + id, {}};
}

task<json::value> with_numbers(const request& r, json::value document) {
  constexpr std::size_t numbers_per_transaction = 2000;
  for (;;) {
    unnumbered missing;
    WEIR_CO_CHECK(fill_numbers(*r.newest(), document, missing));
    if (missing.empty())
      co_return std::move(document);
    std::ranges::reverse(missing); // lists have the newest first
    missing.resize(std::min(missing.size(), numbers_per_transaction));
    WEIR_AWAIT_CHECK(r.ask(accounts::number_objects{std::move(missing)}));
  }
}

task<std::string> read_body(const request& r, std::size_t limit) {
  return collect_body(r, r.x, limit);
}

void set(json::value& object, std::string_view name, const json::literal& content) {
  std::erase_if(object.members, [&](const auto& member) { return member.first == name; });
  object.members.emplace_back(std::string{name}, content.take());
}

std::string time_text(unix_ms time) {
  return time.value == 0 ? "0001-01-01T00:00:00Z" : weir::time_text(time.value / 1000);
}

} // namespace weir::api::estuary
