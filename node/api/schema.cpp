// A shape as a JSON schema: a descent over its signs. What does not parse refers to a name that
// there is not, and a test looks for these.
#include "adapters/json/writer.hpp"
#include "node/api/shapes.hpp"

#include <algorithm>

namespace weir::api {

namespace {

std::string take_shape(std::string_view& in);

bool take_sign(std::string_view& in, char sign) {
  if (!in.starts_with(sign))
    return false;
  in.remove_prefix(1);
  return true;
}

std::string_view take_word(std::string_view& in) {
  auto end = std::min(in.find_first_of(" :?]}>"), in.size());
  auto word = in.substr(0, end);
  in.remove_prefix(end);
  return word;
}

std::string one_of(std::string_view names) {
  json::writer w;
  w.begin_object().member("type", "string").key("enum").begin_array();
  for (auto end = names.find('/'); end != names.npos; end = names.find('/')) {
    w.value(names.substr(0, end));
    names.remove_prefix(end + 1);
  }
  w.value(names).end_array().end_object();
  return w.take();
}

std::string value_schema(std::string_view word) {
  if (word == "text")
    return R"({"type":"string"})";
  if (word == "int")
    return R"({"type":"integer","format":"int64"})";
  if (word == "bool")
    return R"({"type":"boolean"})";
  if (word == "amount")
    return R"({"type":"string","pattern":"^-?[0-9]+$"})";
  if (word == "any")
    return "{}";
  return word.find('/') != word.npos ? one_of(word) : R"({"$ref":"#/components/schemas/)" + std::string{word} + "\"}";
}

std::string take_object(std::string_view& in) {
  json::writer properties, required;
  properties.begin_object();
  required.begin_array();
  std::string others;
  while (!in.empty() && !take_sign(in, '}')) {
    if (take_sign(in, ' '))
      continue;
    auto name = take_word(in);
    bool may_be_missing = take_sign(in, '?');
    take_sign(in, ':');
    auto schema = take_shape(in);
    if (name == "*") {
      others = std::move(schema);
      continue;
    }
    properties.key(name).raw(schema);
    if (!may_be_missing)
      required.value(name);
  }
  json::writer w;
  w.begin_object().member("type", "object");
  if (others.empty())
    w.key("properties").raw(properties.end_object().text()).key("required").raw(required.end_array().text());
  else
    w.key("additionalProperties").raw(others);
  w.end_object();
  return w.take();
}

std::string take_list(std::string_view& in) {
  auto items = take_shape(in);
  take_sign(in, ']');
  return R"({"type":"array","items":)" + items + "}";
}

std::string take_page(std::string_view& in) {
  auto item = take_word(in);
  take_sign(in, '>');
  return schema_of("{items:[" + std::string{item} + "] next:text? revision:int}");
}

std::string take_shape(std::string_view& in) {
  auto schema = take_sign(in, '{')   ? take_object(in)
                : take_sign(in, '[') ? take_list(in)
                : take_sign(in, '<') ? take_page(in)
                                     : value_schema(take_word(in));
  return take_sign(in, '?') ? R"({"anyOf":[)" + schema + R"(,{"type":"null"}]})" : schema;
}

} // namespace

std::string schema_of(std::string_view shape) {
  return take_shape(shape);
}

} // namespace weir::api
