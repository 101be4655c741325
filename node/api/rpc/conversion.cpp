#include "node/api/rpc/conversion.hpp"

#include <algorithm>

#include "messages/rpc/weir.capnp.h"
#include "node/operations/schema/patch.hpp"

namespace weir::rpc {

namespace {

using type_kind = schema::type::kind;

/// Of all texts in a list that has a limit. Filters stay in memory for as long as their watch.
constexpr std::size_t max_filter_bytes = 128U << 10;

struct located_field {
  const schema::field* field = nullptr;
  std::size_t offset = 0;
};

located_field locate(const schema::type& in, std::string_view path) {
  const auto dot = path.find('.');
  const auto* f = in.find(path.substr(0, dot));
  if (f == nullptr || dot == std::string_view::npos)
    return {f, f != nullptr ? f->offset : 0};
  const auto inner = locate(*f->of, path.substr(dot + 1));
  return {inner.field, f->offset + inner.offset};
}

/// The type inside optionals, lists and patches.
const schema::type& innermost(const schema::type& of) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): types are static
  return of.item != nullptr ? innermost(*of.item) : of;
}

bool is_absent(capnp::DynamicStruct::Reader from, capnp::StructSchema::Field wire, const schema::field& f) {
  if (f.of->is == type_kind::optional || f.of->is == type_kind::list)
    return !from.has(wire, capnp::HasMode::NON_DEFAULT);
  return f.of->is == type_kind::patch && !f.is_required && !from.has(wire);
}

/// The member of a struct of settings that names the later members whose default the sender means.
constexpr const char* reset_member = "reset";

/// A client that edits a copy of this struct sends `reset` back. An `inherit` in that copy
/// can only be the client's own choice.
void allow_reset_of_storage(wire::ColdConfig::Builder cold) {
  if (cold.getStorage() != wire::Storage::INHERIT)
    cold.initReset(1).set(0, "storage");
}

/// How many members of a struct of settings every sender of this message knows. Settings are sent whole, and the wire
/// does not tell a member that the sender lacks from one that has its default.
std::size_t known_member_count(capnp::DynamicStruct::Reader from) {
  // `encryption` fills a gap in the first release's 64 bytes, so only a larger struct proves that it is known.
  constexpr std::size_t first_cold_config_bytes = 64;
  const auto id = from.getSchema().getProto().getId();
  if (id == capnp::typeId<wire::ColdConfig>())
    return from.as<capnp::AnyStruct>().getDataSection().size() <= first_cold_config_bytes ? 18 : 19;
  if (id == capnp::typeId<wire::HotConfig>())
    return 4;
  if (id == capnp::typeId<wire::CidConfig>() || id == capnp::typeId<wire::Quota>())
    return 3;
  return from.getSchema().getFields().size();
}

bool is_named_in_reset(capnp::DynamicStruct::Reader from, capnp::StructSchema::Field member) {
  KJ_IF_MAYBE (names, from.getSchema().findFieldByName(reset_member)) {
    for (const auto name : from.get(*names).as<capnp::DynamicList>())
      if (name.as<capnp::Text>() == member.getProto().getName())
        return true;
  }
  return false;
}

status check_filter_size(const schema::field& f, capnp::DynamicList::Reader list) {
  WEIR_CHECK(schema::check_count(f, list.size()));
  if (f.max_items == schema::field{}.max_items || !list.getSchema().getElementType().isText())
    return {};
  std::size_t total = 0;
  for (const auto item : list)
    total += item.as<capnp::Text>().size();
  if (total <= max_filter_bytes)
    return {};
  return fail(errc::too_large, "The values of `" + std::string{f.name} + "` must total at most 128 KiB.",
              std::to_string(total), std::to_string(max_filter_bytes));
}

} // namespace

struct_mapping::struct_mapping(capnp::StructSchema schema, const schema::type& of, const renames& names) {
  for (const auto wire : schema.getFields()) {
    const std::string name = wire.getProto().getName().cStr();
    const auto renamed = names.find(name);
    auto found = renamed != names.end() ? locate(of, renamed->second) : located_field{};
    if (found.field == nullptr)
      found = locate(of, name);
    member m{wire, wire.getType(), found.field, found.offset};
    const auto item = m.wire_type.isList() ? m.wire_type.asList().getElementType() : m.wire_type;
    const bool has_object = m.field != nullptr && innermost(*m.field->of).is == type_kind::object;
    if (m.wire_type.isStruct() && !has_object)
      m = {wire, m.wire_type, nullptr, 0, std::make_shared<const struct_mapping>(item.asStruct(), of, names)};
    else if (item.isStruct() && has_object)
      m.nested = std::make_shared<const struct_mapping>(item.asStruct(), innermost(*m.field->of), names);
    if (m.field != nullptr || m.nested)
      members_.push_back(std::move(m));
    else if (!m.wire_type.isInterface() && name != reset_member)
      unmapped_.push_back(schema.getShortDisplayName().cStr() + ("." + name));
  }
}

std::vector<std::string> struct_mapping::unmapped() const {
  auto all = unmapped_;
  for (const auto& m : members_)
    if (m.nested)
      std::ranges::move(m.nested->unmapped(), std::back_inserter(all));
  return all;
}

bool struct_mapping::is_flat() const {
  return std::ranges::none_of(members_, [](const member& m) { return m.nested || m.wire_type.isList(); });
}

template <class Container, class Key>
void struct_mapping::write_value(Container to, Key key, const member& m, capnp::Type wire, const schema::type& of,
                                 const void* value) {
  std::string buffer;
  auto text = [&] {
    return of.is == type_kind::text ? of.text(value, buffer) : of.values.at(static_cast<std::size_t>(of.get(value)));
  };
  if (of.is == type_kind::optional) {
    if (of.size(value) != 0)
      write_value(to, key, m, wire, *of.item, of.at(value, 0));
  } else if (wire.isList()) {
    auto list = to.init(key, static_cast<unsigned>(of.size(value))).template as<capnp::DynamicList>();
    for (unsigned i = 0; i < list.size(); ++i)
      write_value(list, i, m, wire.asList().getElementType(), *of.item, of.at(value, i));
  } else if (wire.isStruct()) {
    if constexpr (std::is_same_v<Key, unsigned>)
      m.nested->write(to[key].template as<capnp::DynamicStruct>(), value);
    else
      m.nested->write(to.init(key).template as<capnp::DynamicStruct>(), value);
  } else if (wire.isText()) {
    const auto view = text();
    std::ranges::copy(view, to.init(key, static_cast<unsigned>(view.size())).template as<capnp::Text>().begin());
  } else if (wire.isData()) {
    const auto& data = static_cast<const schema::binary*>(value)->data;
    to.set(key, capnp::Data::Reader{data.data(), data.size()});
  } else if (wire.isEnum()) { // the enumerants are in the order of our values
    const auto& choices = m.field->choices;
    const auto index = of.is == type_kind::text ? std::ranges::find(choices, text()) - choices.begin() : of.get(value);
    to.set(key, capnp::DynamicEnum{wire.asEnum(), static_cast<std::uint16_t>(index)});
  } else if (wire.isBool()) {
    to.set(key, of.get(value) != 0);
  } else {
    of.is_signed ? to.set(key, of.get(value)) : to.set(key, static_cast<std::uint64_t>(of.get(value)));
  }
}

void struct_mapping::write(capnp::DynamicStruct::Builder to, const void* object) const {
  for (const auto& m : members_)
    if (m.field == nullptr)
      m.nested->write(to.init(m.wire).as<capnp::DynamicStruct>(), object);
    else
      write_value(to, m.wire, m, m.wire_type, *m.field->of, static_cast<const char*>(object) + m.offset);
  if (to.getSchema().getProto().getId() == capnp::typeId<wire::ColdConfig>())
    allow_reset_of_storage(to.as<wire::ColdConfig>());
}

status struct_mapping::read_value(capnp::DynamicValue::Reader from, const member& m, const schema::type& of,
                                  void* into) {
  if (of.is == type_kind::optional)
    return read_value(from, m, *of.item, of.append(into));
  switch (from.getType()) {
  case capnp::DynamicValue::BOOL:
    of.set(into, from.as<bool>() ? 1 : 0);
    return {};
  case capnp::DynamicValue::INT:
    return schema::read_number(*m.field, of, into, from.as<std::int64_t>());
  case capnp::DynamicValue::UINT:
    return schema::read_number(*m.field, of, into, static_cast<std::int64_t>(from.as<std::uint64_t>()));
  case capnp::DynamicValue::TEXT:
    return schema::read_text(*m.field, of, into, {from.as<capnp::Text>().begin(), from.as<capnp::Text>().size()});
  case capnp::DynamicValue::DATA:
    static_cast<schema::binary*>(into)->data.assign(from.as<capnp::Data>().begin(), from.as<capnp::Data>().end());
    return {};
  case capnp::DynamicValue::ENUM: {
    const auto index = from.as<capnp::DynamicEnum>().getRaw();
    return schema::read_text(*m.field, of, into,
                             index < of.values.size() ? std::string{of.values[index]} : std::to_string(index));
  }
  case capnp::DynamicValue::LIST:
    WEIR_CHECK(check_filter_size(*m.field, from.as<capnp::DynamicList>()));
    for (const auto item : from.as<capnp::DynamicList>())
      WEIR_CHECK(read_value(item, m, *of.item, of.append(into)));
    return {};
  default:
    if (of.is == type_kind::patch)
      static_cast<schema::patch_members*>(into)->members = m.nested->unknown_members(from.as<capnp::DynamicStruct>());
    const auto read = m.nested->read_fields(from.as<capnp::DynamicStruct>(),
                                            of.is == type_kind::patch ? of.append(into) : into, nullptr);
    // Settings have one error code, whatever their type.
    return read ? read : fail(errc::invalid_argument, read.error().message, read.error().value, read.error().limit);
  }
}

status struct_mapping::read_fields(capnp::DynamicStruct::Reader from, void* object,
                                   schema::request_input* request) const {
  for (const auto& m : members_) {
    if (m.field == nullptr) {
      WEIR_CHECK(m.nested->read_fields(from.get(m.wire).as<capnp::DynamicStruct>(), object, request));
    } else if (!is_absent(from, m.wire, *m.field)) {
      const auto value = from.get(m.wire);
      if (m.wire_type.isText() && value.as<capnp::Text>().size() == 0)
        continue;
      auto* base = static_cast<char*>(request != nullptr ? request->receive(*m.field) : object);
      WEIR_CHECK(read_value(value, m, *m.field->of, base + m.offset));
    }
  }
  return {};
}

json::value struct_mapping::unknown_members(capnp::DynamicStruct::Reader from) const {
  json::value found;
  const auto known = known_member_count(from);
  for (const auto& m : members_) {
    if (m.field == nullptr)
      continue;
    if (m.wire.getIndex() >= known && !from.has(m.wire, capnp::HasMode::NON_DEFAULT)
        && !is_named_in_reset(from, m.wire)) {
      found.members.emplace_back(std::string{m.field->name}, json::value{});
    } else if (m.wire_type.isStruct()) {
      if (auto inner = m.nested->unknown_members(from.get(m.wire).as<capnp::DynamicStruct>()); !inner.is_null())
        found.members.emplace_back(std::string{m.field->name}, std::move(inner));
    }
  }
  if (!found.members.empty())
    found.type = json::value::kind::object;
  return found;
}

status struct_mapping::read(capnp::DynamicStruct::Reader from, schema::request_input& into) const {
  return read_fields(from, nullptr, &into);
}

} // namespace weir::rpc
