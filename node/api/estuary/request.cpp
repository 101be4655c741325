#include "node/api/estuary/request.hpp"

#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/api/core/routes.hpp"
#include "node/operations/accounts/serial_numbers.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/schema/json.hpp"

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

int status_of_error(errc code) {
  const int own = info(code).http;
  if (code == errc::unsupported)
    return 501;
  return own == 409 || own == 412 || own == 413 || own == 422 || code == errc::disk_full ? 400 : own;
}

std::string reason_of_error(const error& why, int code) {
  if (why.limit == "reason")
    return why.value;
  switch (code) {
  case 400:
    return why.code == errc::disk_full ? "ERR_CONTENT_SIZE_OVER_LIMIT" : "ERR_INVALID_INPUT";
  case 401:
    return why.message.find("expired") == std::string::npos ? "ERR_INVALID_TOKEN" : "ERR_TOKEN_EXPIRED";
  case 403:
    return "ERR_NOT_AUTHORIZED";
  case 404:
    return why.message == no_such("content", {}).message ? "ERR_CONTENT_NOT_FOUND" : "ERR_RECORD_NOT_FOUND";
  default:
    return std::string{http::reason_of(code)};
  }
}

http::response cross_origin_response(int code, const json::value& document) {
  auto response = document.is_null() ? http::response::empty(code) : http::response::json(code, document.dump());
  response.fields.add("Access-Control-Allow-Origin", "*");
  return response;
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

request request::as_operator() const {
  auto privileged = *this;
  privileged.who = local_operator;
  return privileged;
}

error refusal(errc code, std::string reason, std::string details) {
  return fail(code, std::move(details), std::move(reason), "reason");
}

void send_error(const request& r, const error& why, int code) {
  code = code != 0 ? code : status_of_error(why.code);
  const auto details = json::object({{"code", code}, {"reason", reason_of_error(why, code)}, {"details", why.message}});
  auto response = cross_origin_response(code, json::object({{"error", details}}));
  if (why.code == errc::rate_limited)
    response.fields.add("Retry-After", why.limit);
  r.respond(std::move(response));
}

status not_implemented(std::string_view replacement) {
  return fail(errc::unsupported, "This route served only Estuary's internals. " + std::string{replacement});
}

answer with_reason(const answer& done, errc from, errc to, std::string reason) {
  return answer{[done, from, to, reason = std::move(reason)](const error* failure, const void* value) {
    if (failure == nullptr)
      return done.succeed(value);
    done(failure->code == from && failure->limit != "reason" ? refusal(to, reason, failure->message) : *failure);
  }};
}

status invoke(const request& r, std::string_view operation, const json::value& arguments, const answer& done) {
  const auto* op = find_operation(all_operations(), operation);
  if (op == nullptr)
    return fail(errc::internal, "There is no operation " + std::string{operation} + ".");
  const completion finish{[op, done](const error* failure, const void* response) {
    if (failure != nullptr)
      return done(*failure);
    json::writer w;
    op->response != nullptr ? schema::write_json(w, *op->response, response) : void(w.null());
    done(json::parse(w.text()));
  }};
  auto start = [&]() -> status {
    WEIR_CHECK(authorize(r.who, op->allowed));
    schema::request_input input{*op->request};
    for (const auto& [name, value] : arguments.members)
      if (const auto* f = op->request->find(name); f != nullptr && !value.is_null())
        WEIR_CHECK(schema::read_json(*f, input.receive(*f), value));
    WEIR_TRY(const auto fields, input.finish());
    call_operation(std::make_shared<request>(r), *op, {op->request, fields})
        .then([finish](const result<schema::boxed>& response) {
          response ? finish.succeed(response->value.get()) : finish(response.error());
        });
    return {};
  };
  if (const auto started = start(); !started)
    done(started.error());
  return {};
}

status invoke(const request& r, std::string_view operation, const json::value& arguments, const answer& done,
              const std::function<result<json::value>(const json::value&)>& convert) {
  return invoke(r, operation, arguments, done.from<json::value>(convert));
}

result<json::value> as_empty_object(const json::value&) {
  return json::object();
}

result<json::value> as_no_body(const json::value&) {
  return json::value{};
}

status render(const request& r, const answer& done,
              const std::function<result<json::value>(const records::reader&)>& f) {
  return r.in_background(done, false, [node = r.node, f]() -> result<json::value> {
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

void send_with_numbers(const request& r, int code, json::value document) {
  constexpr std::size_t numbers_per_transaction = 2000;
  unnumbered missing;
  if (const auto filled = fill_numbers(*r.newest(), document, missing); !filled)
    return send_error(r, filled.error());
  if (missing.empty())
    return r.send(code, document);
  std::ranges::reverse(missing); // lists have the newest first
  missing.resize(std::min(missing.size(), numbers_per_transaction));
  const reply<nothing> assigned{[r, code, document = std::move(document)](const error* failure, const void*) {
    failure != nullptr ? send_error(r, *failure) : send_with_numbers(r, code, document);
  }};
  if (const auto asked = assign_numbers(r, std::move(missing), assigned); !asked)
    assigned(asked.error());
}

result<paging> paging::of(const request& r, std::size_t default_limit) {
  auto read = [&](std::string_view name) -> result<std::uint64_t> {
    const auto text = r.query(name);
    const bool negative = text.starts_with('-'); // Estuary ignores such a value
    const auto parsed = cli::parse_number(text.empty() ? "0" : text.substr(negative ? 1 : 0));
    if (!parsed)
      return refusal(errc::invalid_argument, "ERR_INVALID_QUERY_PARAM_VALUE",
                     "`" + std::string{name} + "` must be an integer.");
    return negative ? 0 : *parsed;
  };
  WEIR_TRY(const auto limit, read("limit"));
  WEIR_TRY(const auto offset, read("offset"));
  return paging{std::min<std::size_t>(limit == 0 ? default_limit : limit, max_items), offset};
}

bool paging::add(json::value& list, json::value item) {
  if (offset > 0)
    --offset;
  else if (list.items.size() < limit)
    list.items.push_back(std::move(item));
  return list.items.size() < limit;
}

void set(json::value& object, std::string_view name, const json::literal& content) {
  std::erase_if(object.members, [&](const auto& member) { return member.first == name; });
  object.members.emplace_back(name, content.take());
}

std::string time_text(unix_ms time) {
  return time.value == 0 ? "0001-01-01T00:00:00Z" : cli::time_text(time.value / 1000);
}

} // namespace weir::api::estuary
