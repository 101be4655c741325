#include "node/api/rpc/struct_values.hpp"

#include "messages/types/text.hpp"
#include "node/api/rpc/method_names.hpp"
#include "node/operations/schema/input.hpp"

#include <algorithm>

namespace weir::rpc {

namespace {

using value_kind = schema::type::kind;
using wire_member = capnp::StructSchema::Field;

constexpr std::size_t max_request_bytes = 1U << 20, max_request_items = 100'000;

std::optional<wire_member> member_for(capnp::StructSchema in, const schema::field& f) {
  if (!f.is_rpc_only) {
    KJ_IF_MAYBE (found, in.findFieldByName(member_name(f.name).c_str()))
      return *found;
  }
  return std::nullopt;
}

bool is_plain_number(const schema::type& of) {
  return of.is == value_kind::boolean || of.is == value_kind::integer;
}

capnp::DynamicStruct::Builder init_struct(capnp::DynamicStruct::Builder in, wire_member member) {
  return in.init(member).as<capnp::DynamicStruct>();
}
capnp::DynamicStruct::Builder init_struct(capnp::DynamicList::Builder in, unsigned index) {
  return in[index].as<capnp::DynamicStruct>();
}

template <class Container, class Key>
void write_member(Container to, Key key, const schema::type& of, const void* value) {
  auto write_text = [&](std::string_view text) {
    std::ranges::copy(text, to.init(key, static_cast<unsigned>(text.size())).template as<capnp::Text>().begin());
  };
  std::string buffer;
  if (of.is == value_kind::boolean) {
    to.set(key, of.get(value) != 0);
  } else if (of.is == value_kind::integer) {
    of.is_signed ? to.set(key, of.get(value)) : to.set(key, static_cast<std::uint64_t>(of.get(value)));
  } else if (&of == &schema::type_of<schema::binary>()) {
    const auto& data = static_cast<const schema::binary*>(value)->data;
    to.set(key, capnp::Data::Reader{data.data(), data.size()});
  } else if (of.is == value_kind::text) {
    write_text(of.text(value, buffer));
  } else if (of.is == value_kind::enumeration) {
    write_text(of.values.at(static_cast<std::size_t>(of.get(value))));
  } else if (of.is == value_kind::any) {
    write_text(static_cast<const json::value*>(value)->dump());
  } else if (of.is == value_kind::object) {
    write_struct(init_struct(to, key), of, value);
  } else if (of.is == value_kind::list || of.is == value_kind::map) {
    auto list = to.init(key, static_cast<unsigned>(of.size(value))).template as<capnp::DynamicList>();
    for (unsigned i = 0; i < list.size(); ++i)
      write_member(list, i, *of.item, of.at(value, i));
  } else if (of.is == value_kind::optional && of.size(value) != 0) {
    if (!is_plain_number(*of.item))
      return write_member(to, key, *of.item, of.at(value, 0));
    auto wrapper = init_struct(to, key);
    write_member(wrapper, wrapper.getSchema().getFields()[0], *of.item, of.at(value, 0));
  }
}

std::int64_t number_of(capnp::DynamicValue::Reader from) {
  if (from.getType() == capnp::DynamicValue::BOOL)
    return from.as<bool>() ? 1 : 0;
  return from.getType() == capnp::DynamicValue::INT ? from.as<std::int64_t>()
                                                    : static_cast<std::int64_t>(from.as<std::uint64_t>());
}

/// A number always has a value on the wire, so it counts as given when it differs from the default in `object`.
bool is_given(capnp::DynamicStruct::Reader from, wire_member member, const schema::field& f, const void* object) {
  if (is_plain_number(*f.of))
    return number_of(from.get(member)) != f.of->get(f.member(object));
  if (member.getType().isBool()) // a switch that has become optional; see the generator
    return from.get(member).as<bool>();
  const bool is_empty_text =
      f.of->item == nullptr && member.getType().isText() && from.get(member).as<capnp::Text>().size() == 0;
  return from.has(member) && !is_empty_text;
}

status read_member(capnp::DynamicValue::Reader from, const schema::field& f, const schema::type& of, void* into);

status read_items(capnp::DynamicList::Reader list, const schema::field& f, const schema::type& of, void* into) {
  WEIR_CHECK(schema::check_count(f, list.size()));
  if (list.size() > max_request_items)
    return fail(errc::too_large, "A list of a request takes at most 100,000 values.", std::to_string(list.size()));
  of.clear(into);
  for (const auto item : list)
    WEIR_CHECK(read_member(item, f, *of.item, of.append(into)));
  return {};
}

status read_object(capnp::DynamicStruct::Reader from, const schema::type& of, void* into) {
  for (const auto& f : of.fields)
    if (const auto member = member_for(from.getSchema(), f); member && is_given(from, *member, f, into))
      WEIR_CHECK(read_member(from.get(*member), f, *f.of, f.member(into)));
  return {};
}

status read_member(capnp::DynamicValue::Reader from, const schema::field& f, const schema::type& of, void* into) {
  if (is_plain_number(of)) {
    if (number_of(from) < 0 && f.counts != schema::unit::none && f.counts != schema::unit::epochs)
      return schema::invalid_field(f, {}, "must be between 0 and 2^63 - 1.");
    return schema::read_number(f, of, into, number_of(from));
  }
  if (&of == &schema::type_of<schema::binary>()) {
    static_cast<schema::binary*>(into)->data.assign(from.as<capnp::Data>().begin(), from.as<capnp::Data>().end());
    return {};
  }
  if (of.is == value_kind::object)
    return read_object(from.as<capnp::DynamicStruct>(), of, into);
  if (of.is == value_kind::list || of.is == value_kind::map)
    return read_items(from.as<capnp::DynamicList>(), f, of, into);
  if (of.is == value_kind::optional) {
    const bool is_wrapped = is_plain_number(*of.item) && from.getType() == capnp::DynamicValue::STRUCT;
    return read_member(is_wrapped ? from.as<capnp::DynamicStruct>().get("value") : from, f, *of.item, of.append(into));
  }
  const std::string_view text{from.as<capnp::Text>().begin(), from.as<capnp::Text>().size()};
  if (!is_utf8(text))
    return schema::invalid_field(f, {}, "must be UTF-8 text.");
  if (of.is == value_kind::patch) {
    auto& members = static_cast<schema::patch_members*>(into)->members;
    WEIR_TRY(members, json::parse(text));
    return members.is_object() ? status{} : schema::invalid_field(f, {}, "must be a JSON object.");
  }
  if (of.is != value_kind::any)
    return schema::read_text(f, of, into, text);
  WEIR_TRY(*static_cast<json::value*>(into), json::parse(text));
  return {};
}

} // namespace

void write_struct(capnp::DynamicStruct::Builder to, const schema::type& of, const void* object) {
  for (const auto& f : of.fields)
    if (const auto member = member_for(to.getSchema(), f))
      write_member(to, *member, *f.of, f.member(object));
}

result<schema::boxed> read_request(capnp::DynamicStruct::Reader params, const api::operation& op) {
  schema::request_input input{*op.request};
  KJ_IF_MAYBE (parameter, params.getSchema().findFieldByName("request")) {
    const auto from = params.get(*parameter).as<capnp::DynamicStruct>();
    if (from.totalSize().wordCount * sizeof(capnp::word) > max_request_bytes)
      return fail(errc::too_large, "A request must have at most 1 MiB.");
    const auto defaults = op.request->create();
    for (const auto& f : op.request->fields) {
      // A handler relies on the parameters of its HTTP path, of which only a wildcard can be empty.
      const bool is_in_path = op.path.find("{" + std::string{f.name} + "}") != std::string_view::npos;
      const auto member = member_for(from.getSchema(), f);
      if (member
          && (is_given(from, *member, f, defaults.get()) || (is_plain_number(*f.of) && (is_in_path || f.is_required))))
        WEIR_CHECK(read_member(from.get(*member), f, *f.of, f.member(input.receive(f))));
      else if (is_in_path)
        return schema::invalid_field(f, {}, "is required.");
    }
  }
  WEIR_TRY(auto request, input.finish());
  return schema::boxed{op.request, std::move(request)};
}

} // namespace weir::rpc
