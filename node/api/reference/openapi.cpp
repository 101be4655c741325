#include "adapters/json/writer.hpp"
#include "messages/types/text.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/reference/reference.hpp"
#include "node/operations/core/pages.hpp"
#include "node/support/version.hpp"

#include <algorithm>

namespace weir::api {

namespace {

using schema::field;
using type_kind = schema::type::kind;

/// The body of an error response (RFC 9457).
struct problem_document {
  std::string type, title, detail, value, limit;
  int status = 0;
  errc code = errc::none;
  void describe(schema::builder& f) {
    f.named("Error");
    f("type", type);
    f("title", title);
    f("status", status);
    f("code", code);
    f("detail", detail);
    f("value", value, "The offending value.").omit_empty();
    f("limit", limit, "The limit that it broke.").omit_empty();
  }
};

void collect_named(const schema::type& of, std::map<std::string_view, const schema::type*>& into) {
  if (!of.name.empty() && !into.emplace(of.name, &of).second)
    return;
  if (of.item != nullptr)
    collect_named(*of.item, into);
  for (const auto& f : of.fields)
    if (!f.is_rpc_only)
      collect_named(*f.of, into);
}

/// Writes JSON Schema 2020-12. Requests are written inline, because their members are optional and accept units.
class schema_writer {
public:
  schema_writer(json::writer& w, bool request) : w_{w}, request_{request} {}

  void write(const field& f) {
    w_.begin_object();
    if (const auto text = field_description(f); !text.empty())
      w_.member("description", text);
    if (!request_ && !f.is_omitted_when_empty && (f.is_null_when_empty || f.of->is == type_kind::optional)) {
      w_.key("anyOf").begin_array();
      nested(f, f.of->value_type());
      w_.raw(R"({"type":"null"})").end_array();
    } else {
      keywords(f, f.of->value_type());
    }
    w_.end_object();
  }

  void nested(const field& f, const schema::type& of, bool define = false) {
    w_.begin_object();
    keywords(f, of, define);
    w_.end_object();
  }

  template <class Included>
  void properties(const schema::type& of, Included included) {
    w_.member("type", "object").key("properties").begin_object();
    std::vector<std::string_view> required;
    for (const auto& f : of.fields) {
      if (!included(f))
        continue;
      w_.key(f.name);
      write(f);
      if (request_ ? f.is_required : !f.is_omitted_when_empty)
        required.push_back(f.name);
    }
    w_.end_object();
    strings("required", required);
  }

private:
  void strings(std::string_view name, const std::vector<std::string_view>& values) {
    if (values.empty())
      return;
    w_.key(name).begin_array();
    for (const auto value : values)
      w_.value(value);
    w_.end_array();
  }

  void integer(const field& f, const schema::type& of) {
    if (request_ && f.counts == schema::unit::duration_ms)
      return void(w_.member("type", "string"));
    if (request_ && f.counts != schema::unit::none)
      return strings("type", {"integer", "string"});
    w_.member("type", "integer").member("format", of.is_signed || of.max < INT64_MAX ? "int64" : "uint64");
    if (f.bounds)
      w_.member("minimum", f.bounds->first).member("maximum", f.bounds->second);
    else if (!of.is_signed)
      w_.member("minimum", 0);
  }

  void keywords(const field& f, const schema::type& of, bool define = false) {
    if (!of.name.empty() && !define && !request_)
      return void(w_.member("$ref", "#/components/schemas/" + std::string{of.name}));
    switch (of.is) {
    case type_kind::boolean:
      return void(w_.member("type", "boolean"));
    case type_kind::integer:
      return integer(f, of);
    case type_kind::text:
    case type_kind::enumeration:
      w_.member("type", "string");
      if (!of.pattern.empty() && !request_)
        w_.member("pattern", of.pattern);
      return strings("enum", allowed_values(f, of));
    case type_kind::object:
      return properties(of, [](const field& member) { return !member.is_rpc_only; });
    case type_kind::list:
      f.accepts_single ? strings("type", {"array", "string"}) : void(w_.member("type", "array"));
      w_.key("items");
      return nested(f, *of.item);
    case type_kind::map:
      w_.member("type", "object").key("additionalProperties");
      return nested({}, *of.item->fields[1].of);
    case type_kind::patch:
      return keywords(f, *of.item);
    default:
      return;
    }
  }

  json::writer& w_;
  bool request_;
};

/// Opens the media type of a body. `end_content` closes it.
json::writer& begin_content(json::writer& w, std::string_view media_type) {
  return w.key("content").begin_object().key(media_type).begin_object();
}

void end_content(json::writer& w) {
  w.end_object().end_object().end_object();
}

void write_parameters(json::writer& w, const operation& op) {
  w.key("parameters").begin_array();
  if (op.allowed.needs == access::role::tenant)
    w.raw(R"({"name":"instance","in":"path","required":true,"schema":{"type":"string",)"
          R"("description":"Instance id, or `me` for that of the token."}})");
  for (const auto& f : op.request->fields) {
    const auto place = op.place_of(f);
    if (place != field_place::path && place != field_place::query)
      continue;
    w.begin_object().member("name", f.name).member("in", place == field_place::path ? "path" : "query");
    schema_writer{w.member("required", place == field_place::path || f.is_required).key("schema"), true}.write(f);
    w.end_object();
  }
  w.end_array();
}

void write_request_body(json::writer& w, const operation& op) {
  auto in_body = [&](const field& f) { return op.place_of(f) == field_place::body; };
  const auto first = std::ranges::find_if(op.request->fields, in_body);
  if (first == op.request->fields.end() && op.consumes.empty())
    return;
  begin_content(w.key("requestBody").begin_object(), op.consumes.empty() ? "application/json" : op.consumes);
  if (!op.consumes.empty()) {
    w.key("schema").raw(R"({"type":"string","format":"binary"})");
  } else if (first->is_whole_body) {
    schema_writer{w.key("schema"), true}.write(*first);
  } else {
    schema_writer{w.key("schema").begin_object(), true}.properties(*op.request, in_body);
    w.member("additionalProperties", false).end_object();
  }
  end_content(w);
}

void write_response(json::writer& w, std::string_view description, std::string_view media_type,
                    const schema::type* of) {
  w.begin_object().member("description", description);
  if (media_type.empty())
    return void(w.end_object());
  begin_content(w, media_type);
  if (of != nullptr)
    schema_writer{w.key("schema"), false}.nested({}, *of);
  else if (media_type == "*/*" || media_type.ends_with(".car")) // generated clients look for this type on downloads
    w.end_object().key(octet_stream).begin_object();
  end_content(w);
}

void write_operation(json::writer& w, const operation& op) {
  w.key(ascii_lower(op.verb)).begin_object().member("operationId", op.name).member("summary", op.summary);
  if (!op.description.empty())
    w.member("description", op.description);
  w.key("tags").begin_array().value(op.listener).end_array();
  if (op.listener != "api")
    w.key("servers").raw(op.listener == "gateway" ? R"([{"url":"http://127.0.0.1:3005"}])"
                                                  : R"([{"url":"http://127.0.0.1:3006"}])");
  write_parameters(w, op);
  write_request_body(w, op);
  w.key("security").raw(op.allowed.needs == access::role::anyone && op.listener == "api" ? "[]" : R"([{"token":[]}])");
  w.key("responses").begin_object().key(std::to_string(op.status));
  write_response(w, "Success.", op.response != nullptr ? "application/json" : op.produces, op.response);
  write_response(w.key("default"), "An error.", "application/problem+json", &schema::type_of<problem_document>());
  w.end_object().end_object();
}

} // namespace

std::map<std::string_view, const schema::type*> named_types() {
  std::map<std::string_view, const schema::type*> named;
  collect_named(schema::type_of<problem_document>(), named);
  for (const auto& op : all_operations())
    if (op.response != nullptr)
      collect_named(*op.response, named);
  return named;
}

std::string openapi_document() {
  std::map<std::string, std::vector<const operation*>> paths;
  for (const auto& op : all_operations()) {
    auto path = std::string{op.prefix} + std::string{op.path};
    std::erase(path, '*');
    paths[path].push_back(&op);
  }
  json::writer w;
  w.begin_object().member("openapi", "3.1.0").key("info").begin_object();
  w.member("title", "Weir").member("version", version()).end_object().key("paths").begin_object();
  for (const auto& [path, ops] : paths) {
    w.key(path).begin_object();
    for (const auto* op : ops)
      write_operation(w, *op);
    w.end_object();
  }
  w.end_object().key("components").begin_object();
  w.key("securitySchemes").raw(R"({"token":{"type":"http","scheme":"bearer"}})").key("schemas").begin_object();
  for (const auto& [name, of] : named_types())
    schema_writer{w.key(name), false}.nested({}, *of, true);
  return w.end_object().end_object().end_object().take();
}

} // namespace weir::api
