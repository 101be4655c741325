#include "node/operations/schema/json.hpp"

namespace weir::schema {

namespace {

using kind = type::kind;

bool is_empty_value(const type& of, const void* value) {
  if (of.is == kind::boolean)
    return of.get(value) == 0;
  std::string buffer;
  return of.is == kind::text ? of.text(value, buffer).empty() : of.size(value) == 0;
}

error wrong_json_type(const field& f, std::string_view parent, const json::value& from, std::string_view expected) {
  return invalid_field(f, parent, "must be " + std::string{expected} + ".", from.dump().substr(0, 100));
}

status read_json_value(const field& f, const type& of, void* into, const json::value& from, std::string_view parent) {
  switch (of.is) {
  case kind::optional:
    return read_json_value(f, *of.item, of.append(into), from, parent);
  case kind::any:
    *static_cast<json::value*>(into) = from;
    return {};
  case kind::boolean:
    if (from.type != json::value::kind::boolean)
      return wrong_json_type(f, parent, from, "true or false");
    of.set(into, from.boolean() ? 1 : 0);
    return {};
  case kind::patch:
  case kind::object:
    if (!from.is_object())
      return wrong_json_type(f, parent, from, "an object");
    if (of.is == kind::object)
      return read_members(of, into, from, std::string{parent} + std::string{f.name} + ".");
    static_cast<patch_members*>(into)->members = from;
    return {};
  case kind::list:
    of.clear(into);
    if (!from.is_array())
      return f.accepts_single ? read_json_value(f, *of.item, of.append(into), from, parent)
                              : wrong_json_type(f, parent, from, "a list");
    WEIR_CHECK(check_count(f, from.items.size()));
    for (const auto& item : from.items)
      WEIR_CHECK(read_json_value(f, *of.item, of.append(into), item, parent));
    return {};
  case kind::map:
    if (!from.is_object())
      return wrong_json_type(f, parent, from, "an object");
    of.clear(into);
    for (const auto& [name, member] : from.members) {
      auto* entry = of.append(into);
      const auto &key = of.item->fields[0], &item = of.item->fields[1];
      WEIR_CHECK(key.of->parse(key.member(entry), name));
      WEIR_CHECK(read_json_value(f, *item.of, item.member(entry), member, parent));
    }
    return {};
  default:
    if (!from.is_string() && from.type != json::value::kind::number)
      return wrong_json_type(f, parent, from, of.is == kind::integer ? "a number" : "a string");
    return read_text(f, of, into, from.string(), parent);
  }
}

} // namespace

void write_json(json::writer& w, const type& of, const void* value) {
  std::string buffer;
  switch (of.is) {
  case kind::boolean:
    w.value(of.get(value) != 0);
    break;
  case kind::integer:
    of.is_signed ? w.value(of.get(value)) : w.value(static_cast<std::uint64_t>(of.get(value)));
    break;
  case kind::text:
    w.value(of.text(value, buffer));
    break;
  case kind::enumeration:
    w.value(of.values.at(static_cast<std::size_t>(of.get(value))));
    break;
  case kind::object:
    write_members(w.begin_object(), of, value);
    w.end_object();
    break;
  case kind::list:
    w.begin_array();
    for (std::size_t i = 0, count = of.size(value); i < count; ++i)
      write_json(w, *of.item, of.at(value, i));
    w.end_array();
    break;
  case kind::map:
    w.begin_object();
    for (std::size_t i = 0, count = of.size(value); i < count; ++i) {
      const auto &key = of.item->fields[0], &item = of.item->fields[1];
      write_json(w.key(key.of->text(key.member(of.at(value, i)), buffer)), *item.of, item.member(of.at(value, i)));
    }
    w.end_object();
    break;
  case kind::optional:
    of.size(value) == 0 ? void(w.null()) : write_json(w, *of.item, of.at(value, 0));
    break;
  case kind::patch:
    w.raw(static_cast<const patch_members*>(value)->members.dump());
    break;
  case kind::boxed: {
    const auto& box = *static_cast<const boxed*>(value);
    box.of == nullptr ? void(w.null()) : write_json(w, *box.of, box.value.get());
    break;
  }
  case kind::any:
    w.raw(static_cast<const json::value*>(value)->dump());
  }
}

void write_members(json::writer& w, const type& of, const void* object) {
  for (const auto& f : of.fields) {
    const auto* value = f.member(object);
    if (f.is_rpc_only || (f.is_omitted_when_empty && is_empty_value(*f.of, value)))
      continue;
    w.key(f.name);
    f.is_null_when_empty&& is_empty_value(*f.of, value) ? void(w.null()) : write_json(w, *f.of, value);
  }
}

status read_json(const field& f, void* object, const json::value& from, std::string_view parent) {
  return from.is_null() ? status{} : read_json_value(f, *f.of, f.member(object), from, parent);
}

status read_members(const type& of, void* object, const json::value& from, std::string_view parent) {
  for (const auto& [name, value] : from.members) {
    const auto* f = of.find(name);
    if (f == nullptr) {
      std::vector<std::string_view> known;
      known.reserve(of.fields.size());
      for (const auto& each : of.fields)
        known.push_back(each.name);
      auto unknown = unknown_name("setting", name, known);
      return fail(unknown.code, unknown.message, std::string{parent} + name, unknown.limit);
    }
    if (auto read = read_json(*f, object, value, parent); !read) // settings have one error code, whatever their type
      return fail(errc::invalid_argument, read.error().message, read.error().value, read.error().limit);
  }
  return {};
}

status copy_members(const type& of, void* to, const void* from, const json::value& names) {
  for (const auto& [name, inner] : names.members) {
    const auto* f = of.find(name);
    if (f == nullptr) // the request was forwarded by a member that runs a later release
      continue;
    if (inner.is_object()) {
      WEIR_CHECK(copy_members(*f->of, f->member(to), f->member(from), inner));
      continue;
    }
    json::writer w;
    write_json(w, *f->of, f->member(from));
    WEIR_TRY(const auto value, json::parse(w.take()));
    WEIR_CHECK(read_json(*f, to, value));
  }
  return {};
}

WEIR_DEFINE_SCHEMA_TYPE(json::value, type{})

} // namespace weir::schema
